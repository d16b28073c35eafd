package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/**
 * Takes the leadership from a sick node, that of meta too, if a healthier voter can have it. As
 * with a full disk, a transfer waits for nothing else.
 */
final class SickLeaders {
  private SickLeaders() {}

  static Optional<BalancerStep> next(BalancerContext cluster) {
    return cluster.state().shards().stream()
        .filter(shard -> !cluster.state().isLeaderless(shard))
        .flatMap(
            shard ->
                cluster.seenOf(shard).flatMap(seen -> next(cluster, shard, seen.leader())).stream())
        .findFirst();
  }

  private static Optional<BalancerStep> next(
      BalancerContext cluster, ShardDescriptor shard, long leader) {
    boolean isSick =
        cluster.health(leader).sickness().isPresent() || cluster.brokenLinks(leader) > 0;
    if (!isSick
        || !isNeeded(cluster, shard, leader)
        || !cluster.leaderPreference(shard).isRuledOutByHealth(leader)) {
      return Optional.empty();
    }
    return cluster.transferLeader(
        shard,
        node ->
            (cluster.takesReplica(node) || !cluster.leaderPreference(shard).hasCandidates())
                && (!cluster.isDiskFull(node) || cluster.isDiskFull(leader))
                && cluster.leaderPreference(shard).mayTakeOverAtOnce(node)
                && cluster.state().permit().filter(permit -> permit.node() == node).isEmpty(),
        cluster.label(leader) + " is sick");
  }

  /**
   * The receiver of a merge still reads its donor, whose damaged replica is rebuilt only as a
   * follower.
   */
  private static boolean isNeeded(BalancerContext cluster, ShardDescriptor shard, long leader) {
    return shard.phase().owns()
        || cluster.health(leader).damageOf(shard.replicaOn(leader).orElse(0)).isPresent();
  }
}
