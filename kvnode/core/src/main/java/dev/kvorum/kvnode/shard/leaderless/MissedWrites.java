package dev.kvorum.kvnode.shard.leaderless;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The replicas that have not confirmed a write of this node, as when they were busy or their disk
 * was full. They are asked for a sweep; otherwise they would lack it until their next regular one.
 */
final class MissedWrites {

  record Replica(long shard, long node) {}

  private final ConcurrentSkipListSet<Replica> noted =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Replica::shard).thenComparingLong(Replica::node));

  private List<Replica> waiting = List.of();
  private long waitingSinceNanos;

  /** Thread-safe. */
  void add(long shard, long node) {
    noted.add(new Replica(shard, node));
  }

  /**
   * Removes those that have waited for as long as an attempt may take, so that their sweep finds
   * the write at the other replicas. One thread calls this again and again.
   */
  List<Replica> takeDue(long nowNanos) {
    if (!waiting.isEmpty() && nowNanos - waitingSinceNanos < CoordinatorContext.ATTEMPT_NANOS) {
      return List.of();
    }
    List<Replica> due = waiting;
    waiting = new ArrayList<>(noted);
    waiting.forEach(noted::remove);
    waitingSinceNanos = nowNanos;
    return due;
  }
}
