package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.Optional;

/**
 * Takes all leaderships from nodes whose disks are full, that of meta too. Such a leader refuses
 * puts that the other voters could take, so a transfer waits neither for other transfers nor for a
 * move of its shard.
 */
final class FullDiskLeaders {

  private FullDiskLeaders() {}

  static Optional<BalancerStep> next(BalancerContext cluster) {
    return cluster.state().shards().stream()
        .filter(shard -> shard.phase() == ShardPhase.ACTIVE)
        .flatMap(shard -> next(cluster, shard).stream())
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext cluster, ShardDescriptor shard) {
    return cluster
        .seenOf(shard)
        .map(ClusterObservation.ShardSeen::leader)
        .filter(cluster::isDiskFull)
        .flatMap(
            leader ->
                cluster.transferLeader(
                    shard,
                    node ->
                        !cluster.isDiskFull(node)
                            && cluster.leaderPreference(shard).mayTakeOverAtOnce(node),
                    "the disk of %s is full".formatted(cluster.label(leader))));
  }
}
