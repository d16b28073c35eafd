package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.RangeTombstone;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.time.Duration;
import java.util.function.Function;

/** Has the log replace the tombstones of removed replicas by one {@link RangeTombstone}. */
final class TombstoneMerger {
  /** The replicas of a dropped keyspace go within moments, and share one merge. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private final ReplicaContext context;
  private final Function<ClusterState, RangeTombstone> rangeOf;
  private volatile boolean isUnderWay;
  private long nextNanos;

  /**
   * @param rangeOf called in the background, where replicas are opened and removed
   */
  TombstoneMerger(ReplicaContext context, Function<ClusterState, RangeTombstone> rangeOf) {
    this.context = context;
    this.rangeOf = rangeOf;
    nextNanos = context.clock().nanos();
  }

  /** Called on the replica thread. */
  void tick(long now) {
    if (isUnderWay || now - nextNanos < 0) {
      return;
    }
    nextNanos = now + PAUSE_NANOS;
    // A node that waits below the floor leaves its log as its old release can read it.
    if (context.map().allows(FeatureLevel.OLDEST)
        && context.wal().hasTombstonesToMerge(newestMap().next().replica())) {
      isUnderWay = true;
      context.background().execute(this::merge);
    }
  }

  private void merge() {
    context.wal().mergeTombstones(rangeOf.apply(newestMap()), () -> isUnderWay = false);
  }

  private ClusterState newestMap() {
    return context.map().state().orElseThrow();
  }
}
