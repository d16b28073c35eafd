package dev.kvorum.operator.plan;

import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.plan.ObservedState.Floor;
import dev.kvorum.operator.plan.ObservedState.Pod;
import dev.kvorum.operator.plan.ObservedState.Standing;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Holds a cluster that is below the floor of feature levels, or may be. Its pods and their template
 * stay as they are, since a node of this release takes no part beside its nodes. Otherwise:
 *
 * <ol>
 *   <li>A user sets the new image, and the operator writes it into the template.
 *   <li>One pod is restarted, and later another one is evicted. Both come back with the new image.
 *   <li>Two of three nodes don't serve.
 * </ol>
 *
 * <p>On request all pods stop, and start with the new image. Each step follows from the pods and
 * the StatefulSet, so a restarted operator goes on where the last one has ended.
 */
public final class OlderCluster {

  /** On the KVCluster. Its value is the operator's release, so no later operator acts on it. */
  public static final String REQUEST_ANNOTATION = "kvorum.dev/stop-and-upgrade-to";

  private OlderCluster() {}

  /** Whether the operator leaves the cluster's nodes, routes and backups alone. */
  public static boolean isHeld(ObservedState seen) {
    Floor floor = seen.floor();
    boolean hasSet = seen.statefulSetReplicas().isPresent();
    return switch (floor.standing()) {
      case REACHED -> false;
      case UNKNOWN -> hasSet;
      // A KVCluster that was deleted and applied again has no StatefulSet. It gets one only with an
      // older image, or with a request to upgrade.
      case BELOW, WAS_BELOW -> hasSet || floor.olderImage().isEmpty() && !isRequested(floor);
    };
  }

  /**
   * Whether the template of a held cluster gets the spec now. While pods serve, a node has to
   * confirm the low level: a cluster that is only out of the operator's reach may need no stop.
   */
  public static boolean isUpgrading(DesiredState desiredState, ObservedState seen) {
    return isRequested(seen.floor())
        && seen.floor().olderImage().isEmpty()
        && seen.journal().isPresent()
        && !desiredState.hibernate()
        && (seen.floor().standing() == Standing.BELOW
            || seen.statefulSetReplicas().orElse(0) == 0
            || seen.pods().values().stream().noneMatch(Pod::serves));
  }

  private static boolean isRequested(Floor floor) {
    return floor.request().equals(Optional.of(OperatorVersion.NUMBER));
  }

  /** Empty unless the cluster is held. */
  static Optional<Step> next(DesiredState desiredState, ObservedState seen) {
    if (!isHeld(seen)) {
      return Optional.empty();
    }
    if (seen.statefulSetReplicas().isEmpty()) {
      return Optional.of(refusal(desiredState, seen.floor()));
    }
    int nodes = seen.statefulSetReplicas().getAsInt();
    if (seen.journal().isEmpty()) {
      return FormationPlanner.data(desiredState, seen);
    }
    int members = seen.journal().get().nodes();
    return Optional.of(
        isUpgrading(desiredState, seen)
            ? upgrade(desiredState, seen, nodes, members)
            : hold(desiredState, seen, nodes, members));
  }

  private static Step upgrade(
      DesiredState desiredState, ObservedState seen, int nodes, int members) {
    var pods = seen.pods().values();
    if (nodes > 0
        && pods.stream().anyMatch(pod -> !pod.terminating() && pod.isOutdated(desiredState))) {
      return new Step.Scale(0, "all pods stop, as " + REQUEST_ANNOTATION + " asks");
    }
    // A pod on a lost machine terminates for ever, so it counts only while its node answers.
    if (nodes == 0
        && pods.stream().anyMatch(pod -> !pod.terminating() || pod.nodeStatus().isPresent())) {
      return new Step.Wait(Reason.BELOW_FLOOR, "all pods are being stopped for the upgrade");
    }
    if (nodes < members) {
      return new Step.Scale(members, "all pods have stopped, and start with spec.image");
    }
    String states =
        seen.pods().headMap(members).keySet().stream()
            .map(each -> "; " + desiredState.node(each) + " " + PodRepair.state(seen, each))
            .collect(Collectors.joining());
    return new Step.Wait(
        Reason.BELOW_FLOOR,
        "the cluster serves again when all its members run spec.image. If one can't, set its ordinal in spec.config.upgrade-without"
            + states);
  }

  private static Step hold(DesiredState desiredState, ObservedState seen, int nodes, int members) {
    if (desiredState.hibernate()) {
      return nodes > 0
          ? new Step.ScaleUnchanged(0, "spec.hibernate is true")
          : InitialStart.hibernate(0);
    }
    if (nodes < members) {
      return new Step.ScaleUnchanged(members, "the nodes start as they have run before");
    }
    return PodRepair.quorumLost(desiredState, seen)
        .orElseGet(
            () ->
                seen.floor().standing() == Standing.UNKNOWN
                    ? new Step.Wait(
                        Reason.UNREACHABLE,
                        "the operator changes nothing until a node reports the feature level%s. If that is below %d: %s"
                            .formatted(
                                PodRepair.troubles(desiredState, seen),
                                OperatorVersion.OLDEST_LEVEL,
                                ways(desiredState)))
                    : refusal(desiredState, seen.floor()));
  }

  private static Step refusal(DesiredState desiredState, Floor floor) {
    return new Step.Refuse(
        Reason.BELOW_FLOOR,
        "the cluster's feature level is below %d, so the operator changes nothing%s. %s"
            .formatted(OperatorVersion.OLDEST_LEVEL, obstacle(floor), ways(desiredState)));
  }

  /** Why a request isn't carried out, as the end of a sentence. */
  private static String obstacle(Floor floor) {
    if (floor.request().isEmpty()) {
      return "";
    }
    String why =
        isRequested(floor)
            ? floor
                .olderImage()
                .map(release -> "spec.image is of release " + release)
                .orElse("no node confirms the level")
            : "the annotation names '%s'".formatted(floor.request().get());
    return ". The request to stop and upgrade is refused, since " + why;
  }

  private static String ways(DesiredState desiredState) {
    return "Either roll through each release up to %1$s with that release's operator, and finish each upgrade. Or set spec.image to release %2$s, and let all pods stop once: kubectl annotate --overwrite kv %3$s %4$s=%2$s. See docs/operate/upgrading-older-kubernetes.md"
        .formatted(
            OperatorVersion.OLDEST_RELEASE,
            OperatorVersion.NUMBER,
            desiredState.name(),
            REQUEST_ANNOTATION);
  }
}
