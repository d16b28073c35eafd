package dev.kvorum.kvnode.shard.machine.command;

import java.util.Comparator;

/**
 * Names one attempt of a transaction across shards.
 *
 * @param node the coordinator
 * @param run differs for each start of that node
 * @param number rises with each attempt of that node, and with its clock
 * @param homeHash the highest hash of the transaction. Its shard, the home, decides
 * @param serialParts how many parts it prepares one after the other; {@link #BY_AGE} if it prepares
 *     all at once
 */
public record AttemptId(long node, int run, long number, int homeHash, int serialParts)
    implements Comparable<AttemptId> {
  /** The attempt prepares its parts at once, and waits only for older ones that do the same. */
  public static final int BY_AGE = 0;

  private static final Comparator<AttemptId> ORDER_OF_ONE_NUMBER =
      Comparator.comparingLong(AttemptId::node)
          .thenComparingInt(AttemptId::run)
          .thenComparingInt(AttemptId::homeHash)
          .thenComparingInt(AttemptId::serialParts);

  public boolean waitsByAge() {
    return serialParts == BY_AGE;
  }

  /** Safety rule T9. */
  public boolean mayWaitFor(AttemptId holder) {
    return !waitsByAge() || holder.waitsByAge() && holder.compareTo(this) <= 0;
  }

  @Override
  public int compareTo(AttemptId other) {
    return number != other.number
        ? Long.compare(number, other.number)
        : ORDER_OF_ONE_NUMBER.compare(this, other);
  }
}
