package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides the next single step from the desired and the observed state. Several shards may be under
 * way at once, each with one step; a shard without a majority that is heard and caught up gets
 * none.
 *
 * <p>It may be called again as soon as a step is committed, with the same observation: a step that
 * is not yet reached counts as under way.
 */
public final class Balancer {

  /** These come first, and even while a node has the permit to stop: they make nothing riskier. */
  private static final List<Function<BalancerContext, Optional<BalancerStep>>> ALWAYS =
      List.of(
          CompletionRecorder::next,
          MergeProgress::next,
          KeyspaceProgress::next,
          LeavingReplicas::next,
          SuspectLeaders::next,
          SickLeaders::next);

  /** By priority. Each may take a voter or a leader from a shard for a moment. */
  private static final List<Function<BalancerContext, Optional<BalancerStep>>> CONCERNS =
      List.of(
          StepRetraction::next,
          DamagePlanner::next,
          RepairPlanner::next,
          MetaMembersPlanner::next,
          FullDiskLeaders::next,
          MoveProgress::next,
          DrainPlanner::next,
          ReliefPlanner::next,
          SplitPlanner::next,
          MergePlanner::next,
          SpreadPlanner::next,
          DeletionPlanner::next,
          LeaderBalancer::next);

  private Balancer() {}

  public static BalancerPlan plan(
      ClusterState state, ClusterObservation seen, BalancerLimits balancerLimits) {
    var balancerContext = new BalancerContext(state, seen, balancerLimits);
    Optional<BalancerStep> due = first(ALWAYS, balancerContext);
    if (due.isEmpty() && state.permit().isPresent()) {
      balancerContext.addBlocked(
          "%s may be stopped now: nothing that could do harm meanwhile is begun"
              .formatted(balancerContext.label(state.permit().get().node())));
      return balancerContext.plan(Optional.empty());
    }
    return balancerContext.plan(due.or(() -> first(CONCERNS, balancerContext)));
  }

  private static Optional<BalancerStep> first(
      List<Function<BalancerContext, Optional<BalancerStep>>> concerns,
      BalancerContext balancerContext) {
    return concerns.stream()
        .map(concern -> concern.apply(balancerContext))
        .flatMap(Optional::stream)
        .findFirst();
  }
}
