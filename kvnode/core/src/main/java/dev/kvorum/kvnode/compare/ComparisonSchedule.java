package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * Chooses the shard that is compared next.
 *
 * @param interval between two comparisons of a shard; empty if they are only made on request
 */
record ComparisonSchedule(Optional<Duration> interval) {
  /** A cluster that has just started, or lost a node, has more urgent work. */
  private static final long CALM_MILLIS = Duration.ofMinutes(10).toMillis();

  /** After a failure. It doubles with each further one: a read error of LMDB ends its process. */
  private static final long RETRY_MILLIS = Duration.ofHours(1).toMillis();

  private static final int DOUBLINGS_MAX = 7;

  /**
   * @param leadingMillis for how long this node has led meta
   */
  Optional<ShardDescriptor> next(ClusterState state, long nowMillis, long leadingMillis) {
    return state.shards().stream()
        .filter(
            shard ->
                ComparisonSummary.isAwaited(state, shard)
                    || isScheduled(shard.comparison(), nowMillis, leadingMillis))
        .filter(shard -> ComparisonSummary.isComparable(state, shard) && isAtRest(state, shard))
        .min(
            Comparator.comparing(
                    (ShardDescriptor shard) -> !ComparisonSummary.isAwaited(state, shard))
                .thenComparing(shard -> shard.comparison().atMillis()));
  }

  /** A time in the future counts like one in the past: the clock has jumped. */
  private boolean isScheduled(ShardComparison last, long nowMillis, long leadingMillis) {
    if (interval.isEmpty()) {
      return false;
    }
    long millis = interval.get().toMillis();
    if (leadingMillis < Math.min(millis, CALM_MILLIS)) {
      return false;
    }
    if (!last.hasFailed()) {
      return Math.abs(nowMillis - last.atMillis()) >= millis;
    }
    int doublings = Math.min(last.failure().count() - 1, DOUBLINGS_MAX);
    return Math.abs(nowMillis - last.failure().atMillis())
        >= Math.min(millis, RETRY_MILLIS) << doublings;
  }

  private static boolean isAtRest(ClusterState state, ShardDescriptor shard) {
    return shard.phase() == ShardPhase.ACTIVE && shard.isSettled() && state.hasNoOperation(shard);
  }
}
