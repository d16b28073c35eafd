package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.MemberCommand.Release;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;

/**
 * Lets go of replicas that have left leaderless shards. Such a replica may have writes that only it
 * has acknowledged, so it stays until a majority of the voters has compared its keys with it (rule
 * L8). One on a dead node stays until the node is back, or has come back without its disk.
 */
final class LeavingReplicas {

  private LeavingReplicas() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.serving().stream()
        .filter(balancerContext::isFree)
        .flatMap(
            shard ->
                shard.replicas().stream()
                    .filter(place -> place.standing() == IntendedRole.LEAVING)
                    .filter(place -> isLetGo(balancerContext, shard, place))
                    .flatMap(place -> release(balancerContext, shard, place).stream()))
        .findFirst();
  }

  private static boolean isLetGo(
      BalancerContext balancerContext, ShardDescriptor shard, Placement place) {
    if (balancerContext.isDead(place.node())) {
      boolean isReplaced =
          balancerContext
              .node(place.node())
              .filter(balancerContext.state()::isReplaced)
              .isPresent();
      if (!isReplaced) {
        balancerContext.addBlocked(
            "%s may have writes that nobody else has: start it if it can come back, or else remove it with kv nodes remove --lost"
                .formatted(balancerContext.label(place.node())),
            shard);
      }
      return isReplaced;
    }
    // A damaged replica can't be read to its end. Each voter takes over what it can get.
    boolean isDamaged = balancerContext.isDamaged(place);
    long compared =
        shard.voters().stream()
            .flatMap(voter -> balancerContext.ownReport(shard, voter).stream())
            .filter(report -> report.epoch() == shard.epoch())
            .flatMap(report -> report.leaderless().stream())
            .filter(
                report ->
                    isDamaged
                        ? !report.sweptNodes().isEmpty()
                        : report.sweptNodes().contains(place.node()))
            .count();
    return compared >= (isDamaged ? shard.voters().size() : shard.majority());
  }

  private static Optional<BalancerStep> release(
      BalancerContext balancerContext, ShardDescriptor shard, Placement place) {
    return balancerContext.commit(
        new Release(shard.id(), shard.epoch(), place.replica(), balancerContext.now()),
        "the others have all that the replica on %s had"
            .formatted(balancerContext.label(place.node())));
  }
}
