package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.MemberCommand.BeginMove;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the best node for a replica: first away from the zones of its shard's other replicas, then
 * where there is ample room, then where there are few.
 */
final class PlacementTargets {

  private PlacementTargets() {}

  /**
   * A node for the replica that leaves {@code from}. If none can take it, the shard is noted as
   * blocked.
   *
   * @param noNode the reason if there is no other node at all
   */
  static Optional<NodeInfo> best(
      BalancerContext balancerContext, ShardDescriptor shard, long from, String noNode) {
    PlannedLayout plannedLayout = balancerContext.layout();
    List<NodeInfo> others = others(balancerContext, shard);
    Optional<NodeInfo> best =
        others.stream()
            .filter(node -> lack(balancerContext, shard, node.id()).isEmpty())
            .min(
                Comparator.comparingInt(
                        (NodeInfo node) -> plannedLayout.crowding(shard, from, node.id()))
                    .thenComparing(node -> !balancerContext.room().hasAmpleRoom(node.id(), shard))
                    .thenComparingInt(node -> plannedLayout.load(node.id())));
    if (best.isEmpty()) {
      String lacks =
          others.stream()
              .flatMap(node -> lack(balancerContext, shard, node.id()).stream())
              .collect(Collectors.joining(", "));
      balancerContext.addBlocked(
          others.isEmpty()
              ? noNode
              : "a replica needs another node, and %s: make room there, or add a node"
                  .formatted(lacks),
          shard);
    }
    return best;
  }

  /** The nodes that take replicas, and have none of the shard. */
  static List<NodeInfo> others(BalancerContext balancerContext, ShardDescriptor shard) {
    return balancerContext.nodes().stream()
        .filter(node -> balancerContext.takesReplica(node.id()))
        .filter(node -> shard.placeOn(node.id()).isEmpty())
        .toList();
  }

  /** Why a node can't get a replica of the shard now, if so. */
  static Optional<String> lack(BalancerContext balancerContext, ShardDescriptor shard, long node) {
    return balancerContext
        .room()
        .lackForReplica(node, shard)
        .or(() -> MoveProgress.filledLately(balancerContext, node));
  }

  /** Begins a move, unless the target node has no room for one more yet. */
  static Optional<BalancerStep> move(
      BalancerContext balancerContext,
      ShardDescriptor shard,
      long from,
      long to,
      OperationCause operationCause,
      String why) {
    return balancerContext.hasRoomToReceive(to)
        ? balancerContext.commit(
            new BeginMove(
                shard.id(), shard.epoch(), from, to, operationCause, why, balancerContext.now()),
            why)
        : Optional.empty();
  }
}
