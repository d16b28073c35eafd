package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.RangeCommand.BeginSplit;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Splits shards at the boundaries that a resharding wants, the highest ones first. */
final class SplitPlanner {

  private SplitPlanner() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    long running =
        balancerContext.state().shards().stream()
            .filter(shard -> shard.change() instanceof ShardChange.Split)
            .count();
    List<ShardDescriptor> withoutLeader = withoutLeader(balancerContext);
    if (running + withoutLeader.size() >= balancerContext.limits().splitsMax()) {
      withoutLeader.forEach(shard -> balancerContext.addBlocked("it needs a leader first", shard));
      return Optional.empty();
    }
    return balancerContext
        .state()
        .reshards()
        .map(reshard -> next(balancerContext, reshard))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * A split counts until its child has a leader. Nodes open one replica at a time, which is slow
   * among hundreds: otherwise the last of many children wait for longer than their requests can.
   */
  private static List<ShardDescriptor> withoutLeader(BalancerContext balancerContext) {
    ClusterState state = balancerContext.state();
    return state
        .reshards()
        .flatMap(reshard -> state.shardsOf(reshard.keyspace()).stream())
        .filter(shard -> shard.isSettled() && balancerContext.seenOf(shard).isEmpty())
        .toList();
  }

  private static Optional<BalancerStep> next(BalancerContext balancerContext, Reshard reshard) {
    ClusterState state = balancerContext.state();
    if (state.shardsAtOnce(reshard.keyspace()) >= ClusterState.SHARDS_AT_ONCE_MAX) {
      return Optional.empty();
    }
    var shardBoundaries = new ShardBoundaries(reshard);
    List<ShardDescriptor> shards = state.shardsOf(reshard.keyspace()).reversed();
    boolean canMerge = !shardBoundaries.pairs(state, reshard.keyspace()).isEmpty();
    for (ShardDescriptor shard : shards) {
      OptionalLong at = shardBoundaries.highestIn(shard.range());
      if (at.isPresent()
          && balancerContext.isAtRest(shard)
          && !(canMerge && isAtReplicaLimit(balancerContext, shard))
          && isReady(balancerContext, shard)
          && balancerContext.hasRoomToReshard(
              shard,
              balancerContext.room().lackForCopy(shard, shard.range().to() - at.getAsLong()))) {
        return balancerContext.commit(
            new BeginSplit(reshard.id(), shard.id(), shard.epoch(), at.getAsLong()),
            "%s is to have %d shards".formatted(reshard.keyspace(), reshard.shards()));
      }
    }
    return Optional.empty();
  }

  /**
   * Merges go first then. Without one the split goes ahead, as the way to fewer shards may need it.
   */
  private static boolean isAtReplicaLimit(BalancerContext balancerContext, ShardDescriptor shard) {
    return shard.nodes().stream().anyMatch(node -> balancerContext.room().freeReplicas(node) == 0);
  }

  private static boolean isReady(BalancerContext balancerContext, ShardDescriptor shard) {
    if (balancerContext.adopts(shard)) {
      balancerContext.addBlocked(
          "its replicas have still to take over data of another shard", shard);
      return false;
    }
    return balancerContext.hasCaughtUpMajority(shard);
  }
}
