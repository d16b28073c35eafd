package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.MemberCommand.Retract;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/**
 * Takes back membership steps that can't be carried out any more, as a node has died meanwhile:
 * otherwise their shard would never get another step.
 */
final class StepRetraction {

  private StepRetraction() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.state().shards().stream()
        .filter(shard -> isImpossible(balancerContext, shard))
        .findFirst()
        .flatMap(
            shard ->
                balancerContext.commit(
                    new Retract(shard.id(), shard.epoch(), balancerContext.now()),
                    "a replica is gone that epoch %d needs".formatted(shard.epoch())));
  }

  private static boolean isImpossible(BalancerContext balancerContext, ShardDescriptor shard) {
    return switch (shard.change()) {
      case ShardChange.Promote(long replica) ->
          (isDead(balancerContext, shard, replica) || hasLeft(balancerContext, shard, replica))
              && balancerContext.wouldHaveCaughtUpMajority(
                  shard,
                  shard.voters().stream().filter(place -> place.replica() != replica).toList());
      case ShardChange.Leave(long replica, IntendedRole was) when was == IntendedRole.VOTER ->
          shard.voters().stream().anyMatch(voter -> balancerContext.isDead(voter.node()))
              && !balancerContext.wouldHaveCaughtUpMajority(shard, shard.voters())
              && balancerContext.wouldHaveCaughtUpMajority(
                  shard,
                  shard.replicas().stream()
                      .filter(
                          place ->
                              place.standing() == IntendedRole.VOTER || place.replica() == replica)
                      .toList());
      case ShardChange.None _,
          ShardChange.Learn _,
          ShardChange.Leave _,
          ShardChange.Split _,
          ShardChange.Freeze _,
          ShardChange.Unfreeze _,
          ShardChange.Absorb _,
          ShardChange.Configure _ ->
          false;
    };
  }

  /**
   * Whether its removal was taken back too late. The leader sends it no entries any more, so it
   * never catches up for its vote.
   */
  private static boolean hasLeft(
      BalancerContext balancerContext, ShardDescriptor shard, long replica) {
    return balancerContext
        .seenOf(shard)
        .filter(
            seen -> seen.reached() == shard.epoch() - 1 && !seen.replicas().containsKey(replica))
        .isPresent();
  }

  private static boolean isDead(
      BalancerContext balancerContext, ShardDescriptor shard, long replica) {
    return shard.place(replica).filter(place -> balancerContext.isDead(place.node())).isPresent();
  }
}
