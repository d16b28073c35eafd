package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.RestoreGuardCommand;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.OwnReport;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.UnwrittenShard;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a restored keyspace may take the name of one that is to be unwritten, or whether
 * that one opens again (safety rule B12).
 */
final class FillProgress {

  /** The old keyspace serves nothing meanwhile, and a silent replica may never answer. */
  static final long CLOSED_MILLIS_MAX = 60_000;

  private FillProgress() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext, Keyspace successor) {
    return RestoreGuardCommand.holderToCheck(balancerContext.state(), successor.id())
        .flatMap(holder -> check(balancerContext, successor.id(), holder));
  }

  private static Optional<BalancerStep> check(
      BalancerContext balancerContext, long successor, Keyspace holder) {
    ClusterState state = balancerContext.state();
    List<ShardDescriptor> shards = state.shardsOf(holder.name());
    if (isWritten(balancerContext, shards)) {
      return reopen(balancerContext, successor, holder, "it was written during the restore");
    }
    if (KeyspaceStep.FreeName.isPossible(state, holder)
        && shards.stream().allMatch(shard -> isUnwritten(balancerContext, shard))) {
      return balancerContext.commit(
          new RestoreGuardCommand.Confirm(successor),
          "keyspace %s is closed, and was never written".formatted(holder.name()));
    }
    long swapAt = state.restores().guard(successor).orElseThrow().swapAtMillis();
    // The node that began the swap noted its own time, which may be ahead of this clock.
    return Math.abs(balancerContext.now() - swapAt) > CLOSED_MILLIS_MAX
        ? reopen(
            balancerContext,
            successor,
            holder,
            "its replicas have not confirmed in time that it was never written")
        : Optional.empty();
  }

  private static boolean isWritten(BalancerContext balancerContext, List<ShardDescriptor> shards) {
    return shards.stream().flatMap(balancerContext::ownReports).anyMatch(OwnReport::written);
  }

  /**
   * Any replica that has applied the closing knows all writes of a Raft shard. Of a leaderless one
   * each replica has to answer, as it may have acknowledged a write alone.
   */
  private static boolean isUnwritten(BalancerContext balancerContext, ShardDescriptor shard) {
    if (!balancerContext.state().isLeaderless(shard)) {
      var closed = new UnwrittenShard(shard.range(), shard.settings());
      return balancerContext.ownReports(shard).anyMatch(own -> own.unwritten().contains(closed));
    }
    return shard.replicas().stream()
        .allMatch(
            place ->
                balancerContext
                    .ownReport(shard, place)
                    .filter(own -> own.epoch() == shard.epoch() && !own.unwritten().isEmpty())
                    .isPresent());
  }

  private static Optional<BalancerStep> reopen(
      BalancerContext balancerContext, long successor, Keyspace holder, String cause) {
    String why = "keyspace %s stays, as %s".formatted(holder.name(), cause);
    return balancerContext.commit(
        new RestoreGuardCommand.Reopen(successor, why, balancerContext.now()), why);
  }
}
