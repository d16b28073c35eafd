package dev.kvorum.kvnode.raft;

/**
 * One entry of a replicated log. The entry owns its bytes, which never change.
 *
 * @param index position in the log, from 1
 * @param term term of the leader that appended it
 */
public record Entry(long index, long term, EntryKind kind, byte[] data) {

  /** Bytes per entry beyond its data, on the wire and in memory accounting. */
  public static final int OVERHEAD_BYTES = 32;

  private static final byte[] NOTHING = {};

  public static Entry noop(long index, long term) {
    return new Entry(index, term, EntryKind.NOOP, NOTHING);
  }

  public int sizeBytes() {
    return OVERHEAD_BYTES + data.length;
  }

  public LogPosition position() {
    return new LogPosition(index, term);
  }
}
