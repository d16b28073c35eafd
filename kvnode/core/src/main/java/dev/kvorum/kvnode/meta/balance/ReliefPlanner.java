package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Moves replicas off nodes whose disks are full or nearly so, one at a time from each, and never
 * into a more crowded zone. A full node gives to any node that stays below full, and a nearly full
 * one only to a node that keeps ample room. So the moves come to an end.
 */
final class ReliefPlanner {

  private ReliefPlanner() {}

  private record Candidate(ShardDescriptor shard, long to) {}

  static Optional<BalancerStep> next(BalancerContext cluster) {
    return cluster.nodes().stream()
        .map(NodeInfo::id)
        .filter(node -> cluster.takesReplica(node) && cluster.room().needsRelief(node))
        .filter(node -> cluster.state().moves().noneMatch(move -> move.from() == node))
        .sorted(
            Comparator.comparing((Long node) -> !cluster.isDiskFull(node))
                .thenComparingInt(node -> -cluster.layout().load(node)))
        .flatMap(node -> next(cluster, node).stream())
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext cluster, long from) {
    NodeRoom room = cluster.room();
    List<ShardDescriptor> shards =
        cluster.serving().stream().filter(shard -> isWorthMoving(cluster, shard, from)).toList();
    List<Candidate> candidates =
        shards.stream()
            .flatMap(
                shard ->
                    PlacementTargets.others(cluster, shard).stream()
                        .map(to -> new Candidate(shard, to.id())))
            .filter(candidate -> fits(cluster, candidate, from))
            .toList();
    String why =
        "the disk of %s is %s"
            .formatted(cluster.label(from), cluster.isDiskFull(from) ? "full" : "nearly full");
    if (candidates.isEmpty() && !shards.isEmpty()) {
      cluster.addBlocked(
          why
              + ", and no node can take one of its replicas: enlarge its volume, add a node in its zone, or delete keys");
    }
    return candidates.stream()
        .filter(candidate -> cluster.hasRoomToReceive(candidate.to()))
        .sorted(
            Comparator.comparing(
                    (Candidate candidate) -> !room.hasAmpleRoom(candidate.to(), candidate.shard()))
                .thenComparingLong(candidate -> -room.bytes(candidate.shard()))
                .thenComparingDouble(candidate -> room.diskFill(candidate.to())))
        .filter(candidate -> cluster.hasCaughtUpMajority(candidate.shard()))
        .findFirst()
        .flatMap(
            best ->
                PlacementTargets.move(
                    cluster, best.shard(), from, best.to(), OperationCause.BALANCE, why));
  }

  static boolean isUnderWay(BalancerContext cluster) {
    return cluster.state().moves().anyMatch(move -> cluster.room().needsRelief(move.from()));
  }

  /** On a full disk even an empty replica takes no writes. A merge would move a replica back. */
  private static boolean isWorthMoving(BalancerContext cluster, ShardDescriptor shard, long from) {
    return shard.memberOn(from).isPresent()
        && cluster.isAtRest(shard)
        && (cluster.isDiskFull(from)
            || cluster.room().bytes(shard) > 0
                && cluster.state().reshardOf(shard.keyspace()).isEmpty());
  }

  private static boolean fits(BalancerContext cluster, Candidate candidate, long from) {
    ShardDescriptor shard = candidate.shard();
    PlannedLayout layout = cluster.layout();
    return layout.crowding(shard, from, candidate.to()) <= layout.crowding(layout.nodesOf(shard))
        && (cluster.isDiskFull(from) || cluster.room().hasAmpleRoom(candidate.to(), shard))
        && PlacementTargets.lack(cluster, shard, candidate.to()).isEmpty();
  }
}
