package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Journal;
import dev.kvorum.operator.plan.ObservedState.Pod;
import dev.kvorum.operator.plan.ObservedState.Volume;
import java.util.Optional;

/**
 * Starts the nodes of a cluster, with new or existing volumes. A cluster that was formed before is
 * adopted, and never formed again. Otherwise {@link FormationPlanner} decides by the nodes'
 * reports.
 */
final class InitialStart {

  private InitialStart() {}

  static Optional<Step> of(DesiredState desiredState, ObservedState seen) {
    if (seen.statefulSetReplicas().isEmpty()) {
      return Optional.of(start(desiredState, seen));
    }
    int nodes = seen.statefulSetReplicas().getAsInt();
    return seen.journal().isEmpty()
        ? PodRepair.repair(desiredState, seen)
            .or(() -> Optional.of(FormationPlanner.next(desiredState, seen, nodes)))
        : followJournal(desiredState, seen, seen.journal().get(), nodes);
  }

  private static Step start(DesiredState desiredState, ObservedState seen) {
    var volumes = seen.volumes().values();
    if (!volumes.isEmpty() && volumes.stream().allMatch(Volume::terminating)) {
      return new Step.Wait(
          Reason.VOLUMES_TERMINATING, "volumes of a former cluster of this name are being deleted");
    }
    return seen.journal()
        .map(journal -> adopt(desiredState, seen, journal))
        .orElseGet(
            () ->
                new Step.Scale(
                    desiredState.hibernate() ? 0 : FormationPlanner.podsNeeded(desiredState, seen),
                    volumes.isEmpty()
                        ? "a new cluster: there are neither volumes nor a bootstrap record"
                        : "volumes of ordinals %s exist without a bootstrap record: their nodes check whether they are empty"
                            .formatted(seen.volumes().keySet())));
  }

  /**
   * Refuses to start before half of the volumes exist: somebody may be restoring them one by one,
   * and the StatefulSet would create empty ones for the missing.
   */
  private static Step adopt(DesiredState desiredState, ObservedState seen, Journal journal) {
    int volumes = seen.volumes().headMap(journal.nodes()).size();
    if (2 * volumes < journal.nodes()) {
      return new Step.Refuse(
          Reason.DATA_GONE,
          "a cluster of this name was formed before, and of its %d volumes %d are left: restore data-%s-0 and so on, or salvage those that are left or restore a backup by docs/operate/kubernetes-quorum-loss.md. Only if the data isn't needed, kubectl delete configmap %s-bootstrap to begin an empty cluster"
              .formatted(journal.nodes(), volumes, desiredState.name(), desiredState.name()));
    }
    return new Step.Scale(
        desiredState.hibernate() ? 0 : journal.nodes(),
        "the cluster was formed before: its %d nodes are adopted".formatted(journal.nodes()));
  }

  static Step hibernate(int nodes) {
    return nodes > 0
        ? new Step.Scale(0, "spec.hibernate is true")
        : new Step.Wait(Reason.HIBERNATING, "spec.hibernate is true; the volumes are kept");
  }

  /** The StatefulSet's replicas follow the journal, unless more nodes have joined. */
  private static Optional<Step> followJournal(
      DesiredState desiredState, ObservedState seen, Journal journal, int nodes) {
    if (desiredState.hibernate()) {
      return Optional.of(hibernate(nodes));
    }
    if (nodes < journal.nodes()) {
      return Optional.of(
          new Step.Scale(
              journal.nodes(), "%d of %d nodes are started".formatted(nodes, journal.nodes())));
    }
    if (nodes > journal.nodes() && seen.cluster().isPresent()) {
      boolean joined =
          seen.pods().tailMap(journal.nodes()).values().stream().anyMatch(Pod::hasJoinedCluster)
              || seen.cluster().get().members().stream()
                  .anyMatch(member -> member.ordinal() >= journal.nodes());
      return Optional.of(
          joined
              ? new Step.Scale(
                  nodes, "nodes above the recorded number have joined, and have to be drained")
              : new Step.Scale(journal.nodes(), "no node above the recorded number has joined"));
    }
    return Optional.empty();
  }
}
