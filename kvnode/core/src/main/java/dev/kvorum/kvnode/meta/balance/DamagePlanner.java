package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Repairs the damage that a node can't repair alone: it lets a node with a damaged log join as a
 * new one, and replaces damaged replicas of leaderless shards. Both cost the shards a voter for a
 * while, so the other voters must be a majority that is caught up (safety rule D3).
 */
final class DamagePlanner {
  private DamagePlanner() {}

  static Optional<BalancerStep> next(BalancerContext cluster) {
    return Stream.concat(
            cluster.nodes().stream()
                .filter(node -> hasDamagedLog(cluster, node) && !node.givenUp())
                .flatMap(node -> giveUp(cluster, node).stream()),
            cluster.serving().stream()
                .filter(shard -> cluster.state().isLeaderless(shard) && cluster.isAtRest(shard))
                .flatMap(shard -> replace(cluster, shard).stream()))
        .findFirst();
  }

  /** What a node has told may outlast its process. */
  private static boolean hasDamagedLog(BalancerContext cluster, NodeInfo node) {
    NodeHealth health = cluster.health(node.id());
    return health.isLogDamaged() && health.boot() == node.boot();
  }

  private static Optional<BalancerStep> giveUp(BalancerContext cluster, NodeInfo node) {
    var command = new NodeCommand.NodeGivenUp(node.id(), node.boot());
    if (command.isAnotherUnderWay(cluster.state())) {
      cluster.addBlocked(
          "the log of %s is damaged, and another node is being rebuilt first"
              .formatted(node.label()));
      return Optional.empty();
    }
    ClusterState state = cluster.state();
    List<ShardDescriptor> needing =
        Stream.concat(
                state.shards().stream()
                    .filter(shard -> shard.phase().owns() && shard.placeOn(node.id()).isPresent())
                    .filter(shard -> !canSpare(cluster, shard)),
                state.recoveries().survivorsOn(node.id()).stream()
                    .flatMap(survivor -> state.shard(survivor.shard()).stream()))
            .toList();
    String why =
        "the log of %s is damaged, and may have the last copy of some writes"
            .formatted(node.label());
    needing.forEach(shard -> cluster.addBlocked(why, shard));
    return needing.isEmpty()
        ? cluster.commit(command, "the log of %s is damaged".formatted(node.label()))
        : Optional.empty();
  }

  /** The voter without a log counts as a voter that isn't caught up. */
  private static boolean canSpare(BalancerContext cluster, ShardDescriptor shard) {
    return cluster.wouldHaveCaughtUpMajority(shard, shard.voters());
  }

  private static Optional<BalancerStep> replace(BalancerContext cluster, ShardDescriptor shard) {
    return shard.voters().stream()
        .filter(voter -> cluster.takesRepair(voter.node()) && wantsRepair(cluster, voter))
        .findFirst()
        .filter(_ -> cluster.hasCaughtUpMajority(shard))
        .flatMap(
            old ->
                cluster.commit(
                    new MemberCommand.BeginRepair(
                        shard.id(),
                        shard.epoch(),
                        old.replica(),
                        "the replica is damaged",
                        cluster.now()),
                    "the replica on %s is damaged".formatted(cluster.label(old.node()))));
  }

  static boolean wantsRepair(BalancerContext cluster, Placement place) {
    return cluster
        .health(place.node())
        .damageOf(place.replica())
        .filter(damage -> damage.repair() == NodeHealth.Repair.AUTOMATIC)
        .isPresent();
  }
}
