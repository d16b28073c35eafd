package dev.kvorum.kvnode.shard.machine.command;

/** The 128 random bits that a writer has chosen as its name. */
public record WriterId(long high, long low) implements Comparable<WriterId> {
  /** Clients choose the bits, so a hash map needs an order for those that collide. */
  @Override
  public int compareTo(WriterId other) {
    return high == other.high ? Long.compare(low, other.low) : Long.compare(high, other.high);
  }
}
