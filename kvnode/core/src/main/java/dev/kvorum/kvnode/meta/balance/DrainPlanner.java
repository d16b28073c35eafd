package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/** Begins to move replicas away from nodes that are to be emptied. */
final class DrainPlanner {

  private DrainPlanner() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.nodes().stream()
        .filter(node -> balancerContext.isDraining(node.id()) && !balancerContext.isDead(node.id()))
        .map(node -> next(balancerContext, node))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext balancerContext, NodeInfo node) {
    return balancerContext.serving().stream()
        .filter(shard -> shard.memberOn(node.id()).isPresent() && balancerContext.isAtRest(shard))
        .map(shard -> next(balancerContext, node, shard))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<BalancerStep> next(
      BalancerContext balancerContext, NodeInfo node, ShardDescriptor shard) {
    Optional<NodeInfo> target =
        PlacementTargets.best(
            balancerContext,
            shard,
            node.id(),
            "%s can't be emptied before another node is there: %d replicas need as many nodes"
                .formatted(node.label(), balancerContext.replicationFactor(shard)));
    if (target.isEmpty()) {
      return Optional.empty();
    }
    return balancerContext.hasCaughtUpMajority(shard)
        ? PlacementTargets.move(
            balancerContext,
            shard,
            node.id(),
            target.get().id(),
            OperationCause.DRAIN,
            node.label() + " is to be emptied")
        : Optional.empty();
  }
}
