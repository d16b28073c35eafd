package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.StopPermitCommand.EndPermit;
import dev.kvorum.kvnode.meta.StopPermitCommand.GrantPermit;
import dev.kvorum.kvnode.meta.nodes.StopPermit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Grants the permit to stop a node, of which there is one in the cluster (safety rule 18). The
 * permit is committed first, so that nothing risky begins any more. Only then this checks whether
 * stopping is safe, and gives the permit back if it isn't.
 */
public final class StopPermits {

  /** Time for a node to stop, start and catch up. Another request prolongs the permit. */
  private static final long LASTS_MILLIS = Duration.ofMinutes(2).toMillis();

  /** Time for a step that was under way to end, and for followers to catch up. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

  private final ClusterControl control;
  private final ClusterControl.StopCheck stopCheck;

  StopPermits(ClusterControl control, ClusterControl.StopCheck stopCheck) {
    this.control = control;
    this.stopCheck = stopCheck;
  }

  public AdminRequestOutcome request(long node) {
    try {
      return request(node, control.checkedMillis());
    } catch (UncheckedDateException e) {
      return e.outcome();
    }
  }

  private AdminRequestOutcome request(long node, long now) {
    AdminRequestOutcome granted =
        control.submit(
            new AdminRequest(
                state -> RequestValidation.permit(state, node, control.checkedMillis()),
                _ -> new GrantPermit(node, now, now + LASTS_MILLIS),
                (_, state) ->
                    of(state, node)
                        .map(permit -> new AdminRequestOutcome.Permitted(permit.untilMillis()))));
    if (granted instanceof AdminRequestOutcome.NotSeen) {
      end(node, now + LASTS_MILLIS); // no node stops by it, and it would keep others from it
    }
    if (!(granted instanceof AdminRequestOutcome.Permitted)) {
      return granted;
    }
    List<String> reasons = reasons(node);
    if (reasons.isEmpty()) {
      return granted;
    }
    end(node, now + LASTS_MILLIS); // but no permit that was granted or prolonged since
    return new AdminRequestOutcome.Unsafe(reasons);
  }

  /** Ends the node's permit: it won't stop any more, or is back. */
  public AdminRequestOutcome end(long node) {
    return end(
        node,
        control.state().flatMap(state -> of(state, node)).map(StopPermit::untilMillis).orElse(0L));
  }

  private AdminRequestOutcome end(long node, long untilMillis) {
    return control.submit(
        new AdminRequest(
            state -> RequestValidation.endPermit(state, node),
            _ -> new EndPermit(node, untilMillis),
            (_, state) ->
                of(state, node).isEmpty()
                    ? Optional.of(new AdminRequestOutcome.Done(state))
                    : Optional.empty()));
  }

  /**
   * The reasons why stopping isn't safe. Checks again for a while, as under load a follower always
   * lags.
   */
  private List<String> reasons(long node) {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    List<String> reasons = reasonsNow(node);
    while (!reasons.isEmpty() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(this, POLL_NANOS);
      reasons = reasonsNow(node);
    }
    return reasons;
  }

  private List<String> reasonsNow(long node) {
    List<String> steps =
        control.state().map(ClusterState::shards).orElse(List.of()).stream()
            .filter(shard -> shard.placeOn(node).isPresent() && !shard.isSettled())
            .map(shard -> "shard %d: a step of it is under way".formatted(shard.id()))
            .toList();
    if (!steps.isEmpty()) {
      return steps;
    }
    Optional<ObservedCluster> clusterView = control.clusterView();
    return stopCheck
        .check(
            node,
            shard ->
                clusterView
                    .map(ObservedCluster::shards)
                    .map(shards -> shards.get(shard))
                    .map(ObservedCluster.ShardSummary::leader))
        .reasons();
  }

  private static Optional<StopPermit> of(ClusterState state, long node) {
    return state.permit().filter(permit -> permit.node() == node);
  }
}
