package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.ObservedState.Pod;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Whether anything is disturbed now, so that no second disturbance may begin. A node without
 * replicas doesn't count ({@link ObservedState#isSpare}): perhaps it can never be scheduled. The
 * cluster's permit to stop a node checks more, and later. This gate avoids requests for a permit
 * that would be refused, and is the only check for steps without a permit.
 */
final class HealthGate {

  private HealthGate() {}

  /** The first disturbance of any node. */
  static Optional<Step.Wait> disturbed(ClusterHealth clusterHealth) {
    return disturbedNode(clusterHealth).or(() -> reshaping(clusterHealth));
  }

  /**
   * The first disturbance that keeps the node with this ordinal from being restarted or drained.
   */
  static Optional<Step.Wait> disturbedExcept(ClusterHealth clusterHealth, int ordinal) {
    return disturbedNode(clusterHealth, OptionalInt.of(ordinal)).or(() -> reshaping(clusterHealth));
  }

  /** The first disturbance of any node, without counting replicas that move. */
  static Optional<Step.Wait> disturbedNode(ClusterHealth clusterHealth) {
    return disturbedNode(clusterHealth, OptionalInt.empty());
  }

  /** The first node without replicas that doesn't serve: it disturbs nothing, but is missing. */
  static Optional<Step.Wait> missing(ClusterHealth clusterHealth) {
    return IntStream.range(0, clusterHealth.nodes())
        .filter(clusterHealth.seen()::isSpare)
        .boxed()
        .flatMap(ordinal -> node(clusterHealth, ordinal).stream())
        .findFirst();
  }

  private static Optional<Step.Wait> disturbedNode(
      ClusterHealth clusterHealth, OptionalInt except) {
    List<Step.Wait> all =
        IntStream.range(0, clusterHealth.nodes())
            .filter(
                ordinal ->
                    !except.equals(OptionalInt.of(ordinal))
                        && !clusterHealth.seen().isSpare(ordinal))
            .boxed()
            .flatMap(ordinal -> node(clusterHealth, ordinal).stream())
            .toList();
    // Nodes that are down come first, and together: they may be why others lack entries.
    String down =
        all.stream()
            .filter(each -> each.reason() == Reason.NODE_DOWN)
            .map(Step.Wait::because)
            .collect(Collectors.joining("; "));
    return down.isEmpty()
        ? all.stream().findFirst().or(() -> permit(clusterHealth, except))
        : wait(Reason.NODE_DOWN, down);
  }

  private static Optional<Step.Wait> node(ClusterHealth clusterHealth, int ordinal) {
    String name = clusterHealth.node(ordinal);
    Optional<Pod> pod = clusterHealth.pod(ordinal);
    if (pod.filter(Pod::serves).isEmpty()) {
      return wait(Reason.NODE_DOWN, name + " " + PodRepair.state(clusterHealth.seen(), ordinal));
    }
    for (Member member : clusterHealth.members(ordinal)) {
      if (member.dead()) {
        return wait(
            Reason.RECOVERING,
            "%s: node %s is dead, and has %d replicas left; 'kubectl kv status' shows whether they can be rebuilt"
                .formatted(name, member.id(), member.replicas()));
      }
      if (!member.reachable()) {
        return wait(Reason.NODE_DOWN, name + " can't be reached by the other nodes");
      }
      if (member.behind()) {
        return wait(Reason.CATCHING_UP, name + " lacks entries");
      }
    }
    if (clusterHealth.members(ordinal).isEmpty()) {
      return wait(Reason.JOINING, name + " has not joined the cluster yet");
    }
    return Optional.empty();
  }

  /** Waits while any node has the permit to stop. */
  static Optional<Step.Wait> permit(ClusterHealth clusterHealth) {
    return permit(clusterHealth, OptionalInt.empty());
  }

  private static Optional<Step.Wait> permit(ClusterHealth clusterHealth, OptionalInt except) {
    Optional<String> permit = clusterHealth.cluster().permit();
    boolean own =
        except.isPresent()
            && clusterHealth.members(except.getAsInt()).stream()
                .anyMatch(member -> permit.filter(member.id()::equals).isPresent());
    return permit.isEmpty() || own
        ? Optional.empty()
        : wait(
            Reason.PERMIT_OUT,
            clusterHealth.node(permit.get())
                + " has the permit to stop until it is back and caught up");
  }

  private static Optional<Step.Wait> reshaping(ClusterHealth clusterHealth) {
    return clusterHealth.cluster().running().isEmpty()
        ? Optional.empty()
        : wait(Reason.RESHAPING, String.join("; ", clusterHealth.cluster().running()));
  }

  private static Optional<Step.Wait> wait(Reason reason, String because) {
    return Optional.of(new Step.Wait(reason, because));
  }
}
