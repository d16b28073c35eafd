package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/**
 * Takes the leadership from suspects, also during a move of their shard or a rolling restart. A
 * leader answers for writes from its own data, and passes its damage on in snapshots (safety rule
 * C10).
 */
final class SuspectLeaders {
  private SuspectLeaders() {}

  static Optional<BalancerStep> next(BalancerContext cluster) {
    return cluster.serving().stream()
        .filter(shard -> isLedBySuspect(cluster, shard))
        .flatMap(shard -> next(cluster, shard).stream())
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext cluster, ShardDescriptor shard) {
    LeaderPreference preference = cluster.leaderPreference(shard);
    return cluster.transferLeader(
        shard,
        node ->
            !shard.isSuspect(node)
                && preference.mayTakeOverAtOnce(node)
                && cluster.state().permit().filter(permit -> permit.node() == node).isEmpty(),
        "the leader's replica is a suspect");
  }

  /** Whether a new replica has to wait for a sound leader; then the shard is noted as blocked. */
  static boolean delaysCopy(BalancerContext cluster, ShardDescriptor shard) {
    boolean delays =
        isLedBySuspect(cluster, shard)
            && shard.votingNodes().stream()
                .anyMatch(node -> !shard.isSuspect(node) && !cluster.isDead(node));
    if (delays) {
      cluster.addBlocked("a suspect leads, and a new replica would copy its data", shard);
    }
    return delays;
  }

  private static boolean isLedBySuspect(BalancerContext cluster, ShardDescriptor shard) {
    return cluster.seenOf(shard).filter(seen -> shard.isSuspect(seen.leader())).isPresent();
  }
}
