package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Repairs pods that don't run, which disturbs nothing. A pod isn't replaced while there is doubt
 * that pods can run with the current spec. If it were:
 *
 * <ol>
 *   <li>A spec requests more memory than any machine has. The rolling update replaces one pod,
 *       which can't be scheduled, and stops there.
 *   <li>Another node crashes, and would be back in a moment. Its pod is outdated and doesn't run.
 *   <li>The pod is replaced and can't be scheduled either. Two of three nodes are down.
 * </ol>
 */
final class PodRepair {

  private PodRepair() {}

  static Optional<Step> repair(DesiredState desiredState, ObservedState seen) {
    for (var each : seen.pods().entrySet()) {
      if (each.getValue().terminating() && each.getValue().kubernetesNodeGone()) {
        return Optional.of(
            new Step.Release(
                each.getKey(),
                desiredState.node(each.getKey())
                    + " can't end: the Kubernetes node it was on is gone"));
      }
      if (outdatedAndDown(desiredState, each.getValue())
          && !isInDoubt(desiredState, seen)
          && !comesLast(desiredState, seen, each.getKey())) {
        return Optional.of(
            new Step.Replace(
                each.getKey(),
                desiredState.node(each.getKey())
                    + " is outdated and "
                    + state(seen, each.getKey())));
      }
    }
    return Optional.empty();
  }

  /** Whether the pod doesn't run and is outdated. */
  private static boolean outdatedAndDown(DesiredState desiredState, Pod pod) {
    return !pod.running() && !pod.terminating() && pod.isOutdated(desiredState);
  }

  /**
   * Whether a node of a formed cluster has a pod of the current spec that doesn't run. If another
   * pod of that spec runs, nodes without replicas don't count: perhaps no machine has room for
   * them.
   */
  private static boolean isInDoubt(DesiredState desiredState, ObservedState seen) {
    boolean proven =
        seen.pods().values().stream()
            .anyMatch(pod -> pod.running() && isCurrent(desiredState, pod));
    return seen.journal().isPresent()
        && IntStream.range(0, seen.statefulSetReplicas().orElse(0))
            .filter(ordinal -> !proven || seen.mayHoldReplicas(ordinal))
            .anyMatch(ordinal -> hasFailed(desiredState, seen, ordinal, proven));
  }

  /**
   * A terminating pod counts only while no pod of the current spec runs: it may be about to be
   * replaced, or be on a machine that doesn't respond.
   */
  private static boolean hasFailed(
      DesiredState desiredState, ObservedState seen, int ordinal, boolean proven) {
    Pod pod = seen.pods().get(ordinal);
    if (pod == null) {
      return seen.cluster().filter(cluster -> !cluster.membersAt(ordinal).isEmpty()).isPresent();
    }
    return pod.terminating() ? !proven : !pod.running() && isCurrent(desiredState, pod);
  }

  private static boolean isCurrent(DesiredState desiredState, Pod pod) {
    return !pod.terminating() && !pod.isOutdated(desiredState);
  }

  /**
   * Whether this pod is replaced only after the rolling update of the pods that serve. It has no
   * replicas, and often its machine is why it doesn't run. As a pod of the new spec it would make
   * that spec look wrong.
   */
  private static boolean comesLast(DesiredState desiredState, ObservedState seen, int ordinal) {
    return seen.isSpare(ordinal)
        && !desiredState.isNeverInterrupted(seen)
        && !isRoomLacking(desiredState, seen)
        && seen.pods().values().stream()
            .anyMatch(pod -> pod.serves() && pod.isOutdated(desiredState));
  }

  /**
   * Whether a draining node has no other node to move its replicas to. The rolling update waits for
   * that node, which may itself wait for a pod that would run if it were replaced.
   */
  private static boolean isRoomLacking(DesiredState desiredState, ObservedState seen) {
    return seen.cluster()
        .filter(cluster -> !cluster.waiting().isEmpty())
        .flatMap(cluster -> cluster.drainingMember(desiredState.nodes()))
        .isPresent();
  }

  /** The step while no node of the cluster answers. */
  static Step unreachable(DesiredState desiredState, ObservedState seen) {
    return quorumLost(desiredState, seen)
        .orElseGet(
            () ->
                new Step.Wait(
                    Reason.UNREACHABLE,
                    "no node of the cluster answers" + troubles(desiredState, seen)));
  }

  /** The step while the nodes that answer have no quorum. That is usual while they start. */
  static Step withoutQuorum(DesiredState desiredState, ObservedState seen) {
    List<String> emptyClaims = emptyClaims(desiredState, seen);
    String causes =
        troubles(desiredState, seen)
            + (emptyClaims.isEmpty()
                ? ""
                : ". The empty claims are " + String.join(", ", emptyClaims));
    String advice =
        causes.isEmpty()
            ? ""
            : ". If machines or volumes are gone for good, delete nothing, and find your case in docs/operate/disaster-recovery.md";
    return quorumLost(desiredState, seen)
        .orElseGet(
            () ->
                new Step.Wait(
                    Reason.NO_COORDINATOR,
                    "the nodes that answer don't reach the leader of shard 0" + causes + advice));
  }

  /** Refuses to go on if the volumes of most nodes are lost, also if another node still answers. */
  static Optional<Step> quorumLost(DesiredState desiredState, ObservedState seen) {
    int nodes = seen.journal().orElseThrow().nodes();
    List<String> emptyClaims = emptyClaims(desiredState, seen);
    return 2 * emptyClaims.size() > nodes
        ? Optional.of(
            new Step.Refuse(
                Reason.QUORUM_LOST,
                "%d of %d nodes have empty disks, although the cluster was formed. The empty claims are %s. Delete no volume. If you can, restore the lost volumes; otherwise save every other claim with kubectl kv salvage --cluster %s, as docs/operate/kubernetes-quorum-loss.md describes"
                    .formatted(
                        emptyClaims.size(),
                        nodes,
                        String.join(", ", emptyClaims),
                        desiredState.name())))
        : Optional.empty();
  }

  /**
   * The claims that have lost their node's data. Nodes above the journal's number don't count: they
   * never belonged to the cluster, and only ran to check volumes before it was formed.
   */
  static List<String> emptyClaims(DesiredState desiredState, ObservedState seen) {
    ObservedState.Journal journal = seen.journal().orElseThrow();
    return seen.pods().headMap(journal.nodes()).entrySet().stream()
        .filter(each -> each.getValue().waitsWithEmptyDisk())
        .filter(
            each -> !journal.founders().contains(each.getValue().nodeStatus().orElseThrow().node()))
        .filter(each -> !isNew(seen, each.getKey()))
        .map(each -> "data-" + desiredState.node(each.getKey()))
        .toList();
  }

  /** Whether the cluster never had a node with this ordinal, according to the nodes that answer. */
  private static boolean isNew(ObservedState seen, int ordinal) {
    return seen.cluster().filter(cluster -> cluster.membersAt(ordinal).isEmpty()).isPresent();
  }

  /** The reasons why pods don't run, as the end of a sentence. */
  static String troubles(DesiredState desiredState, ObservedState seen) {
    List<String> troubles = new ArrayList<>();
    for (int ordinal = 0; ordinal < seen.statefulSetReplicas().orElse(0); ordinal++) {
      String name = desiredState.node(ordinal);
      seen.trouble(ordinal).ifPresent(why -> troubles.add(name + ": " + why));
    }
    return troubles.isEmpty() ? "" : "; " + String.join("; ", troubles);
  }

  static String state(ObservedState seen, int ordinal) {
    Pod pod = seen.pods().get(ordinal);
    String state =
        pod == null
            ? "is not there yet"
            : pod.terminating()
                ? "is being stopped"
                : pod.running() ? "is not ready" : "does not run";
    return state + seen.whyNotServing(ordinal).map(why -> ": " + why).orElse("");
  }
}
