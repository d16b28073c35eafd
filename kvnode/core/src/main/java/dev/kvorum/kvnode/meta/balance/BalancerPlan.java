package dev.kvorum.kvnode.meta.balance;

import java.util.List;
import java.util.Optional;

/**
 * The result of the balancer for one state.
 *
 * @param waiting what was found to be blocked before the step was found; everything if there is no
 *     step
 * @param leaderEligibility of the nodes that can take replicas, and vote in a shard that has a
 *     leader
 */
public record BalancerPlan(
    Optional<BalancerStep> next,
    List<BlockedOperation> waiting,
    List<LeaderEligibility> leaderEligibility) {

  public BalancerPlan {
    waiting = List.copyOf(waiting);
    leaderEligibility = List.copyOf(leaderEligibility);
  }
}
