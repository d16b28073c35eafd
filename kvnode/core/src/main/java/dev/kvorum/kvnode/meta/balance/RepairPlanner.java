package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Brings shards to their replication factor: it replaces lost replicas, adds missing ones, and
 * removes those too many.
 */
final class RepairPlanner {

  private RepairPlanner() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.serving().stream()
        .filter(shard -> balancerContext.isFree(shard) && !balancerContext.isMoving(shard))
        .sorted(Comparator.comparing(shard -> isOnlyGrowing(balancerContext, shard)))
        .map(shard -> next(balancerContext, shard))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** A higher replication factor may take hours, and must not delay the repair of other shards. */
  private static boolean isOnlyGrowing(BalancerContext balancerContext, ShardDescriptor shard) {
    return shard.voters().size() < balancerContext.replicationFactor(shard)
        && shard.votingNodes().stream().noneMatch(balancerContext::isDead);
  }

  private static Optional<BalancerStep> next(
      BalancerContext balancerContext, ShardDescriptor shard) {
    int wanted = balancerContext.replicationFactor(shard);
    List<Placement> voters = shard.voters();
    Optional<Placement> learner = withStanding(shard, IntendedRole.LEARNER);
    Optional<Placement> dead =
        voters.stream().filter(voter -> balancerContext.isDead(voter.node())).findFirst();
    boolean whole = learner.isEmpty() && voters.size() == wanted && dead.isEmpty();
    if (whole || !balancerContext.hasCaughtUpMajority(shard)) {
      return Optional.empty();
    }
    if (learner.isPresent()) {
      return balancerContext.removeReplica(
          shard,
          learner.get(),
          "no move wants the learner on " + on(balancerContext, learner.get()));
    }
    boolean isLowered = voters.size() > wanted + 1; // a move leaves one too many at most
    if (isLowered && shard.hasOnlySuspects()) {
      balancerContext.addBlocked(
          "no majority of its replicas is equal: replace the wrong ones before some are removed",
          shard);
      return Optional.empty();
    }
    if (voters.size() > wanted) {
      return balancerContext.removeReplica(
          shard,
          leastUseful(balancerContext, shard),
          "%d replicas are %d too many".formatted(voters.size(), voters.size() - wanted));
    }
    return replace(balancerContext, shard, dead);
  }

  private static Optional<BalancerStep> replace(
      BalancerContext balancerContext, ShardDescriptor shard, Optional<Placement> dead) {
    long from = dead.map(Placement::node).orElse(Operation.NOWHERE);
    Optional<NodeInfo> target =
        PlacementTargets.best(
            balancerContext,
            shard,
            from,
            "a replica is missing, and no other node can take it: start one more");
    if (target.isEmpty()) {
      return Optional.empty();
    }
    String why =
        dead.map(place -> on(balancerContext, place) + " is dead")
            .orElse(
                "it has %d of %d replicas"
                    .formatted(shard.voters().size(), balancerContext.replicationFactor(shard)));
    return PlacementTargets.move(
        balancerContext, shard, from, target.get().id(), OperationCause.REPAIR, why);
  }

  /**
   * The voter to remove: on a dead node first, then a damaged one, then on one that is silent,
   * drains, has a suspect, shares its zone, is full, or has the most replicas. If only one is to
   * stay, a suspect goes right after the dead: no other replica could repair it later.
   */
  private static Placement leastUseful(BalancerContext balancerContext, ShardDescriptor shard) {
    List<Long> nodes = shard.votingNodes();
    PlannedLayout plannedLayout = balancerContext.layout();
    boolean keepsOne = balancerContext.replicationFactor(shard) == 1;
    return shard.voters().stream()
        .min(
            Comparator.comparing((Placement place) -> !balancerContext.isDead(place.node()))
                .thenComparing(place -> !balancerContext.isDamaged(place))
                .thenComparing(place -> !(keepsOne && shard.isSuspect(place.node())))
                .thenComparing(place -> balancerContext.seenOf(place.node()).reachable())
                .thenComparing(place -> !balancerContext.isDraining(place.node()))
                .thenComparing(place -> !shard.isSuspect(place.node()))
                .thenComparing(place -> plannedLayout.crowding(without(nodes, place.node())))
                .thenComparing(place -> !balancerContext.isDiskFull(place.node()))
                .thenComparing(place -> -plannedLayout.load(place.node()))
                .thenComparing(Placement::replica))
        .orElseThrow();
  }

  private static List<Long> without(List<Long> nodes, long node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  private static Optional<Placement> withStanding(
      ShardDescriptor shard, IntendedRole intendedRole) {
    return shard.replicas().stream().filter(place -> place.standing() == intendedRole).findFirst();
  }

  private static String on(BalancerContext balancerContext, Placement place) {
    return balancerContext.label(place.node());
  }
}
