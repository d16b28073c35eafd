package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.ObservedState.Pod;
import java.util.List;
import java.util.Optional;

/**
 * Scales out in one step, and in by one node at a time: the node with the highest ordinal is
 * drained, its pod is deleted, and then it is removed from the cluster.
 *
 * <p>It is removed only after its pod is gone. If it were removed before:
 *
 * <ol>
 *   <li>The node learns that it was removed and exits; kubelet restarts the container.
 *   <li>The node finds its id removed, sets its data aside and joins as a new node.
 *   <li>The pod is deleted, and with it a member that has replicas again.
 * </ol>
 */
final class Scaling {

  private Scaling() {}

  /** Cancels a drain by the operator if the node is needed again. */
  static Optional<Step> cancelDrain(ClusterHealth clusterHealth) {
    return clusterHealth
        .draining()
        .filter(ordinal -> ordinal < clusterHealth.desiredState().nodes())
        .map(
            ordinal ->
                new Step.Undrain(
                    ordinal,
                    clusterHealth.members(ordinal).stream()
                        .filter(Member::draining)
                        .map(Member::id)
                        .toList(),
                    clusterHealth.node(ordinal) + " is needed again"));
  }

  static Optional<Step> scaleOut(ClusterHealth clusterHealth) {
    int wanted = clusterHealth.desiredState().nodes();
    return clusterHealth.nodes() < wanted
        ? Optional.of(
            new Step.Scale(
                wanted,
                "there are %d nodes, and the spec wants %d"
                    .formatted(clusterHealth.nodes(), wanted)))
        : Optional.empty();
  }

  /** Removes members whose pods are gone for good: they could block the restart of others. */
  static Optional<Step> removeMember(ClusterHealth clusterHealth) {
    return clusterHealth.membersWithoutPod().stream()
        .findFirst()
        .map(member -> removeMember(clusterHealth, member));
  }

  static Optional<Step> scaleIn(ClusterHealth clusterHealth) {
    return clusterHealth.nodes() > clusterHealth.desiredState().nodes()
            && clusterHealth.membersWithoutPod().isEmpty()
        ? Optional.of(shrink(clusterHealth, clusterHealth.nodes() - 1))
        : Optional.empty();
  }

  /** Waits until a node that has to leave is drained. */
  static Optional<Step.Wait> waitForDrain(ClusterHealth clusterHealth) {
    return clusterHealth
        .cluster()
        .drainingMember(clusterHealth.desiredState().nodes())
        .map(member -> waitForDrain(clusterHealth, member));
  }

  private static Step.Wait waitForDrain(ClusterHealth clusterHealth, Member member) {
    List<String> waiting = clusterHealth.cluster().waiting();
    return new Step.Wait(
        Reason.DRAINING,
        "%s has %d replicas left%s"
            .formatted(
                clusterHealth.node(member.ordinal()),
                member.replicas(),
                waiting.isEmpty() ? "" : "; " + String.join("; ", waiting)));
  }

  private static Step removeMember(ClusterHealth clusterHealth, Member member) {
    int ordinal = member.ordinal();
    String name = clusterHealth.node(ordinal);
    if (clusterHealth.pod(ordinal).isPresent()) {
      return new Step.Wait(Reason.DRAINING, name + " is being stopped");
    }
    if (!member.draining() && !member.dead()) {
      return new Step.Drain(ordinal, member.id(), name + " has no pod any more");
    }
    return member.replicas() > 0
        ? waitForDrain(clusterHealth, member)
        : new Step.Remove(ordinal, member.id(), name + " is drained and has stopped");
  }

  private static Step shrink(ClusterHealth clusterHealth, int top) {
    String name = clusterHealth.node(top);
    List<Member> members = clusterHealth.members(top);
    Optional<Member> undrained = members.stream().filter(member -> !member.draining()).findFirst();
    if (undrained.isPresent()) {
      Optional<Step.Wait> wait =
          HealthGate.disturbedExcept(clusterHealth, top)
              .or(() -> HealthGate.permit(clusterHealth))
              .or(() -> Replication.unfinished(clusterHealth));
      return wait.isPresent()
          ? wait.get()
          : new Step.Drain(
              top,
              undrained.get().id(),
              "there are %d nodes, and the spec wants %d"
                  .formatted(clusterHealth.nodes(), clusterHealth.desiredState().nodes()));
    }
    Optional<Member> full = members.stream().filter(each -> each.replicas() > 0).findFirst();
    if (full.isPresent()) {
      return waitForDrain(clusterHealth, full.get());
    }
    if (members.isEmpty() && clusterHealth.pod(top).filter(Pod::hasJoinedCluster).isPresent()) {
      return new Step.Wait(Reason.JOINING, name + " is joining or leaving the cluster");
    }
    return new Step.Scale(top, members.isEmpty() ? name + " has not joined" : name + " is drained");
  }
}
