package dev.kvorum.operator.plan;

import dev.kvorum.operator.plan.ObservedState.Pod;
import dev.kvorum.operator.plan.ObservedState.Volume;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Forms the cluster from running nodes, exactly once (safety rule 1). Otherwise data could be lost:
 *
 * <ol>
 *   <li>Two of three volumes are lost, and their nodes start with empty disks.
 *   <li>If the cluster were formed again, the two empty nodes would be a majority under the old
 *       name, and would outvote the third, which has the data.
 * </ol>
 *
 * <p>So a cluster is formed only if there is no bootstrap record, and the node of each volume has
 * reported an empty disk, all in the same observation; Kubernetes doesn't know what a volume holds.
 * Volumes above {@code spec.replicas} count too: their nodes run until the cluster is formed, and
 * are scaled in afterwards.
 */
final class FormationPlanner {

  private FormationPlanner() {}

  /** The number of pods with which each desired node and each volume with possible data has one. */
  static int podsNeeded(DesiredState desiredState, ObservedState seen) {
    return former(desiredState, seen).reduce(desiredState.nodes(), (_, ordinal) -> ordinal + 1);
  }

  /** Ordinals above {@code spec.replicas} whose volumes may have data. */
  private static Stream<Integer> former(DesiredState desiredState, ObservedState seen) {
    return seen.volumes().tailMap(desiredState.nodes()).entrySet().stream()
        .filter(each -> each.getValue().mayHoldData())
        .map(Map.Entry::getKey);
  }

  static Step next(DesiredState desiredState, ObservedState seen, int nodes) {
    Optional<Step> data = data(desiredState, seen);
    if (data.isPresent()) {
      return data.get();
    }
    if (desiredState.hibernate()) {
      return InitialStart.hibernate(nodes);
    }
    int places = podsNeeded(desiredState, seen);
    if (nodes != places) {
      return new Step.Scale(
          places, "the cluster isn't formed yet: that needs %d nodes".formatted(places));
    }
    return IntStream.concat(
            IntStream.range(0, desiredState.nodes()),
            former(desiredState, seen).mapToInt(each -> each))
        .boxed()
        .flatMap(ordinal -> waitForEmptyDisk(desiredState, seen, ordinal).stream())
        .findFirst()
        .or(
            () ->
                IntStream.range(0, desiredState.nodes())
                    .boxed()
                    .flatMap(ordinal -> lackOfHeap(desiredState, seen, ordinal).stream())
                    .findFirst())
        .orElseGet(() -> new Step.Bootstrap(founders(desiredState, seen), "all disks are empty"));
  }

  /** The record is written once, so it must not have more shards than a founder can hold. */
  private static Optional<Step> lackOfHeap(
      DesiredState desiredState, ObservedState seen, int ordinal) {
    Pod pod = Objects.requireNonNull(seen.pods().get(ordinal));
    int needed =
        Math.ceilDiv(
            desiredState.shards() * desiredState.replicationFactor(), desiredState.nodes());
    int held = pod.nodeStatus().orElseThrow().replicasMax().orElse(needed);
    if (needed <= held) {
      return Optional.empty();
    }
    String why =
        "%d shards put %d replicas on each node, and the heap of %s holds %d"
            .formatted(desiredState.shards(), needed, desiredState.node(ordinal), held);
    if (pod.terminating()) {
      return Optional.of(new Step.Wait(Reason.STARTING, why + "; its pod is being replaced"));
    }
    return Optional.of(
        pod.template().equals(desiredState.template())
            ? new Step.Refuse(
                Reason.SHARDS_REFUSED, why + ": lower spec.shards, or give the pods more memory")
            : new Step.Replace(ordinal, why + "; it was made for an earlier spec"));
  }

  private static SortedMap<Integer, String> founders(
      DesiredState desiredState, ObservedState seen) {
    SortedMap<Integer, String> founders = new TreeMap<>();
    seen.pods()
        .headMap(desiredState.nodes())
        .forEach((ordinal, pod) -> founders.put(ordinal, pod.nodeStatus().orElseThrow().node()));
    return founders;
  }

  static Optional<Step> data(DesiredState desiredState, ObservedState seen) {
    return seen.pods().entrySet().stream()
        .filter(each -> each.getValue().hasJoinedCluster())
        .findFirst()
        .map(
            each ->
                new Step.Refuse(
                    Reason.RECORD_LOST,
                    "%s has data of cluster %s, whose bootstrap record is lost: restore ConfigMap %s-bootstrap, or recreate it by docs/operate/troubleshooting.md#the-bootstrap-record-is-lost. Keep the claims, even if they are new: a StorageClass may give a new claim the folder of a retained volume, and erase that folder with the claim. The page also says how to begin without the data"
                        .formatted(
                            desiredState.node(each.getKey()),
                            each.getValue().nodeStatus().orElseThrow().clusterId().orElseThrow(),
                            desiredState.name())));
  }

  /** Waits until this ordinal's node has reported an empty disk. */
  private static Optional<Step> waitForEmptyDisk(
      DesiredState desiredState, ObservedState seen, int ordinal) {
    String name = desiredState.node(ordinal);
    Optional<Volume> volume = Optional.ofNullable(seen.volumes().get(ordinal));
    if (volume.filter(Volume::terminating).isPresent()) {
      return Optional.of(
          new Step.Wait(
              Reason.VOLUMES_TERMINATING,
              "the volume of %s is being deleted, and goes with its pod. To keep its data, first give its PersistentVolume the reclaim policy Retain. Then kubectl delete pod %s"
                  .formatted(name, name)));
    }
    Optional<Pod> pod = Optional.ofNullable(seen.pods().get(ordinal));
    return pod.filter(Pod::waitsWithEmptyDisk).isPresent()
        ? Optional.empty()
        : Optional.of(
            new Step.Wait(
                Reason.STARTING,
                name
                    + " "
                    + whyNotEmpty(desiredState, seen, ordinal)
                    + besides(desiredState, seen)));
  }

  /** Names volumes above {@code spec.replicas}: their nodes may take the room of others. */
  private static String besides(DesiredState desiredState, ObservedState seen) {
    List<String> claims =
        former(desiredState, seen).map(each -> "data-" + desiredState.node(each)).toList();
    return claims.isEmpty()
        ? ""
        : "; volumes above spec.replicas are checked too: to keep their data, let their pods run. Only if they aren't needed, kubectl delete"
            + " pvc "
            + String.join(" ", claims);
  }

  /** Why the node hasn't reported an empty disk. */
  private static String whyNotEmpty(DesiredState desiredState, ObservedState seen, int ordinal) {
    Pod pod = seen.pods().get(ordinal);
    if (pod == null || !pod.running() || pod.terminating()) {
      return PodRepair.state(seen, ordinal);
    }
    return pod.nodeStatus().isEmpty()
        ? "has not answered yet"
        : "has a disk that isn't empty: kubectl exec %s -- kv status says why"
            .formatted(desiredState.node(ordinal));
  }
}
