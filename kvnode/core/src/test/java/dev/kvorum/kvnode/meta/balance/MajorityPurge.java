package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.shards.ShardDescriptor;

/** Wrong code for a mutant: forgets deletions when a majority has compared its keys. */
final class MajorityPurge {

  private MajorityPurge() {}

  static boolean haveMost(BalancerContext context, ShardDescriptor shard) {
    long compared =
        context
            .ownReports(shard)
            .flatMap(report -> report.leaderless().stream())
            .filter(report -> report.comparedEpoch() == shard.epoch())
            .count();
    return compared > shard.voters().size() / 2;
  }
}
