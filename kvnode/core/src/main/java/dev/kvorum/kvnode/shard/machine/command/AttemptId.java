package dev.kvorum.kvnode.shard.machine.command;

import java.util.Comparator;

/**
 * Names one attempt of a transaction across shards.
 *
 * @param node the coordinator
 * @param run differs for each start of that node
 * @param number rises with each attempt of that node
 * @param homeHash the highest hash of the transaction. Its shard, the home, decides
 */
public record AttemptId(long node, long run, long number, int homeHash)
    implements Comparable<AttemptId> {
  private static final Comparator<AttemptId> ORDER =
      Comparator.comparingLong(AttemptId::number)
          .thenComparingLong(AttemptId::node)
          .thenComparingLong(AttemptId::run)
          .thenComparingInt(AttemptId::homeHash);

  @Override
  public int compareTo(AttemptId other) {
    return ORDER.compare(this, other);
  }
}
