package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Replicas that failed to answer a read in time. They get only one read a second until they answer
 * one. Otherwise, while a replica receives a large snapshot, each read on its node waits for it
 * first. Any thread.
 */
final class SlowReplicas {

  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private record Replica(long shard, long node) {}

  private final Clock clock;
  private final Map<Replica, Long> pausedUntil = new ConcurrentHashMap<>();

  SlowReplicas(Clock clock) {
    this.clock = clock;
  }

  void timedOut(long shard, long node) {
    pausedUntil.put(new Replica(shard, node), clock.nanos() + PAUSE_NANOS);
  }

  void answered(long shard, long node) {
    if (!pausedUntil.isEmpty()) {
      pausedUntil.remove(new Replica(shard, node));
    }
  }

  /** Whether its last read has failed, however long ago. */
  boolean isSlow(long shard, long node) {
    return pausedUntil.containsKey(new Replica(shard, node));
  }

  /**
   * Whether to send a read there. After a slow replica's pause only one caller gets true, and the
   * next pause begins.
   */
  boolean mayAsk(long shard, long node) {
    if (pausedUntil.isEmpty()) {
      return true;
    }
    var replica = new Replica(shard, node);
    Long until = pausedUntil.get(replica);
    long now = clock.nanos();
    return until == null
        || now - until >= 0 && pausedUntil.replace(replica, until, now + PAUSE_NANOS);
  }

  /** Forgets the replicas that are not placed any more, by shard and node. */
  void retain(BiPredicate<Long, Long> isPlaced) {
    pausedUntil.keySet().removeIf(replica -> !isPlaced.test(replica.shard(), replica.node()));
  }
}
