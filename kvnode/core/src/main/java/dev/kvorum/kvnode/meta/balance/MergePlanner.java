package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.FinishedOperation;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.RangeCommand.BeginMerge;
import dev.kvorum.kvnode.meta.balance.ShardBoundaries.Pair;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Moves the replicas of neighbouring shards that are to become one to the same nodes, and begins
 * their merge.
 */
final class MergePlanner {

  private MergePlanner() {}

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext
        .state()
        .reshards()
        .map(reshard -> next(balancerContext, reshard))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<BalancerStep> next(BalancerContext balancerContext, Reshard reshard) {
    return new ShardBoundaries(reshard)
        .pairs(balancerContext.state(), reshard.keyspace()).stream()
            .filter(
                pair ->
                    balancerContext.isAtRest(pair.receiver())
                        && balancerContext.isAtRest(pair.donor())
                        && pair.receiver().settings().equals(pair.donor().settings()))
            .map(pair -> next(balancerContext, reshard, pair))
            .flatMap(Optional::stream)
            .findFirst();
  }

  private static Optional<BalancerStep> next(
      BalancerContext balancerContext, Reshard reshard, Pair pair) {
    Set<Long> there = new HashSet<>(pair.receiver().nodes());
    Set<Long> here = new HashSet<>(pair.donor().nodes());
    if (!there.equals(here)) {
      return align(balancerContext, pair);
    }
    boolean room = balancerContext.state().merges().count() < balancerContext.limits().mergesMax();
    return room && isReady(balancerContext, pair)
        ? begin(balancerContext, reshard, pair)
        : Optional.empty();
  }

  /** Moves a replica of the donor to where the receiver has one. */
  private static Optional<BalancerStep> align(BalancerContext balancerContext, Pair pair) {
    ShardDescriptor donor = pair.donor();
    List<Long> there = pair.receiver().nodes();
    Optional<Long> from =
        donor.nodes().stream()
            .filter(node -> !there.contains(node))
            .min(
                Comparator.comparing(balancerContext::isUsable)
                    .thenComparing(Long::compareUnsigned));
    Optional<Long> to =
        balancerContext.nodes().stream()
            .map(NodeInfo::id)
            .filter(node -> there.contains(node) && donor.placeOn(node).isEmpty())
            .filter(balancerContext::takesReplica)
            .min(
                Comparator.comparingInt(
                    node ->
                        balancerContext
                            .layout()
                            .crowding(donor, from.orElse(Operation.NOWHERE), node)));
    if (from.isEmpty() || to.isEmpty() || !balancerContext.hasCaughtUpMajority(donor)) {
      balancerContext.addBlocked(
          "to be merged, its replicas have to be where its neighbour's are", donor);
      return Optional.empty();
    }
    // The number of replicas there doesn't count: the merge takes this one away again.
    Optional<String> lack =
        balancerContext
            .room()
            .lackForSnapshot(to.get(), donor)
            .or(() -> MoveProgress.filledLately(balancerContext, to.get()));
    if (!balancerContext.hasRoomToReshard(donor, lack)) {
      return Optional.empty();
    }
    String why = "shard %d is to take it over".formatted(pair.receiver().id());
    return PlacementTargets.move(
        balancerContext, donor, from.get(), to.get(), OperationCause.ALIGN, why);
  }

  /**
   * A freeze that can't end in an absorption is an outage for nothing. So all replicas must be
   * there, and a merge that was aborted is not tried again at once.
   */
  private static boolean isReady(BalancerContext balancerContext, Pair pair) {
    for (ShardDescriptor shard : List.of(pair.receiver(), pair.donor())) {
      if (!balancerContext.isIndependent(shard)) {
        balancerContext.addBlocked(
            "its replicas have still to take over data of another shard", shard);
        return false;
      }
      if (!shard.replicas().stream().allMatch(place -> balancerContext.isCaughtUp(shard, place))) {
        balancerContext.addBlocked(
            "to be merged, all its replicas have to be heard and caught up", shard);
        return false;
      }
    }
    ShardDescriptor donor = pair.donor();
    return !wasGivenUpLately(balancerContext, pair)
        && balancerContext.hasRoomToReshard(
            donor, balancerContext.room().lackForCopy(donor, donor.range().size()));
  }

  private static boolean wasGivenUpLately(BalancerContext balancerContext, Pair pair) {
    return balancerContext.state().finished().stream()
        .filter(ended -> ended.end() == FinishedOperation.End.ABORTED)
        .filter(
            ended -> ended.operation() instanceof Merge merge && merge.donor() == pair.donor().id())
        .anyMatch(
            ended ->
                balancerContext.since(ended.endedAtMillis())
                    < balancerContext.limits().mergeAgainMillis());
  }

  private static Optional<BalancerStep> begin(
      BalancerContext balancerContext, Reshard reshard, Pair pair) {
    String why = "%s is to have %d shards".formatted(reshard.keyspace(), reshard.shards());
    return balancerContext.commit(
        new BeginMerge(
            reshard.id(),
            pair.receiver().id(),
            pair.receiver().epoch(),
            pair.donor().id(),
            pair.donor().epoch(),
            why,
            balancerContext.now()),
        why);
  }
}
