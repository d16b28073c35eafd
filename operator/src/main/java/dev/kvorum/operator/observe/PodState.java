package dev.kvorum.operator.observe;

import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.ObservedState.NodeStatus;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads whether a pod's process runs, and what Kubernetes reports as the reason if it doesn't. */
public final class PodState {

  /** Waiting reasons of every new pod. */
  private static final Set<String> USUAL = Set.of("ContainerCreating", "PodInitializing");

  /** The scheduler's words before Kubernetes 1.33, and from then on. */
  private static final Pattern BOUND_VOLUME =
      Pattern.compile(
          "volume node affinity conflict|didn't match PersistentVolume's node affinity");

  private static final String BOUND_VOLUME_ADVICE =
      " Its volume ties it to one machine or zone: uncordon that, or bring it back to keep its data. Only if the other nodes have a majority of each shard, delete its claim and its pod to move the node; 'kubectl kv status' shows that";

  private PodState() {}

  static ObservedState.Pod of(Pod pod, boolean stranded, Optional<NodeStatus> told) {
    return new ObservedState.Pod(
        Optional.ofNullable(pod.getMetadata().getLabels().get(ObjectNames.TEMPLATE_LABEL))
            .orElse(""),
        runs(pod),
        isReady(pod),
        pod.getMetadata().getDeletionTimestamp() != null,
        stranded,
        trouble(pod),
        told);
  }

  static boolean isReady(Pod pod) {
    return condition(pod, "Ready").filter(ready -> ready.getStatus().equals("True")).isPresent();
  }

  static boolean runs(Pod pod) {
    return "Running".equals(status(pod).map(PodStatus::getPhase).orElse(""))
        && containers(pod).stream()
            .anyMatch(each -> each.getState() != null && each.getState().getRunning() != null);
  }

  static Optional<String> address(Pod pod) {
    return status(pod)
        .map(PodStatus::getPodIP)
        .filter(ip -> !ip.isEmpty())
        .map(ip -> ip.contains(":") ? "[" + ip + "]" : ip);
  }

  public static Optional<String> trouble(Pod pod) {
    Optional<String> unscheduled =
        condition(pod, "PodScheduled")
            .filter(scheduled -> scheduled.getStatus().equals("False"))
            .map(scheduled -> scheduled.getReason() + ": " + scheduled.getMessage())
            .map(why -> BOUND_VOLUME.matcher(why).find() ? why + BOUND_VOLUME_ADVICE : why);
    return unscheduled.or(
        () ->
            Stream.concat(initContainers(pod).stream(), containers(pod).stream())
                .flatMap(each -> trouble(each).stream())
                .findFirst());
  }

  private static Optional<String> trouble(ContainerStatus container) {
    if (container.getState() == null || container.getState().getWaiting() == null) {
      return Optional.empty();
    }
    var waiting = container.getState().getWaiting();
    if (waiting.getReason() == null || USUAL.contains(waiting.getReason())) {
      return Optional.empty();
    }
    return Optional.of(
        terminationMessage(container)
            .or(() -> Optional.ofNullable(waiting.getMessage()))
            .map(words -> waiting.getReason() + ": " + words)
            .orElse(waiting.getReason()));
  }

  /** The last line of the previous termination message, which says more than "CrashLoopBackOff". */
  private static Optional<String> terminationMessage(ContainerStatus container) {
    return Optional.ofNullable(container.getLastState())
        .map(ContainerState::getTerminated)
        .map(ContainerStateTerminated::getMessage)
        .flatMap(said -> said.strip().lines().reduce((_, last) -> last))
        .map(String::strip)
        .filter(said -> !said.isEmpty());
  }

  private static Optional<PodStatus> status(Pod pod) {
    return Optional.ofNullable(pod.getStatus());
  }

  private static List<ContainerStatus> containers(Pod pod) {
    return status(pod).map(PodStatus::getContainerStatuses).orElse(List.of());
  }

  private static List<ContainerStatus> initContainers(Pod pod) {
    return status(pod).map(PodStatus::getInitContainerStatuses).orElse(List.of());
  }

  private static Optional<PodCondition> condition(Pod pod, String type) {
    return status(pod).map(PodStatus::getConditions).orElse(List.of()).stream()
        .filter(each -> each.getType().equals(type))
        .findFirst();
  }
}
