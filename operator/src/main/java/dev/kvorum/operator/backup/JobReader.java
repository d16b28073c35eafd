package dev.kvorum.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.model.JobPod;
import dev.kvorum.operator.observe.PodState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the state of a Job from its conditions, its pods and their Events. */
public final class JobReader {

  static final String JOB_UID = "batch.kubernetes.io/controller-uid";

  private static final String STILL_ACTIVE = "JobAlreadyActive";

  /** The reasons of a CronJob's Events. */
  private static final Set<String> MISSED = Set.of(STILL_ACTIVE, "FailedCreate", "UnknownTimeZone");

  private static final String STARTED = "SuccessfulCreate";

  /** A kubelet that runs ends a pod well within this time after its grace period. */
  private static final Duration KUBELET_TIME = Duration.ofSeconds(30);

  private final KubernetesClient client;

  public JobReader(KubernetesClient client) {
    this.client = client;
  }

  public JobState state(Job job) {
    List<Pod> pods = newestPodsFirst(job.getMetadata().getNamespace(), job.getMetadata().getUid());
    Optional<Instant> completion = completion(job);
    if (completion.isPresent()) {
      return new JobState.Complete(completion.get(), result(pods));
    }
    Optional<String> failure = pods.stream().flatMap(pod -> failure(pod).stream()).findFirst();
    Set<Integer> exitCodes =
        pods.stream()
            .flatMap(JobReader::ends)
            .map(ContainerStateTerminated::getExitCode)
            .collect(Collectors.toSet());
    Optional<JobCondition> failed =
        condition(job, "Failed").or(() -> overdue(job, "FailureTarget"));
    if (failed.isPresent()) {
      return new JobState.Failed(
          failure.orElse(failed.get().getReason() + ": " + failed.get().getMessage()), exitCodes);
    }
    if (!pods.isEmpty() && isLost(pods.getFirst())) {
      return new JobState.Lost(
          "the machine %s of its pod doesn't answer"
              .formatted(pods.getFirst().getSpec().getNodeName()));
    }
    Optional<String> obstacle =
        pods.isEmpty()
            ? lastWarning(job)
            : Optional.of(pods.getFirst()).filter(JobReader::isPending).flatMap(this::obstacle);
    if (obstacle.isPresent()) {
      return new JobState.Stuck(obstacle.get());
    }
    return pods.stream().allMatch(JobReader::isPending)
        ? new JobState.Starting()
        : new JobState.Running(failure, exitCodes);
  }

  /** When the Job succeeded. */
  static Optional<Instant> completion(Job job) {
    return condition(job, "Complete")
        .map(_ -> job.getStatus().getCompletionTime())
        .or(() -> overdue(job, "SuccessCriteriaMet").map(JobCondition::getLastTransitionTime))
        .map(Instant::parse);
  }

  /**
   * Whether a Job has its result, but stays active: Kubernetes waits for the end of all its pods,
   * also of one whose machine is lost.
   */
  static boolean isHeld(Job job) {
    return condition(job, "Complete").or(() -> condition(job, "Failed")).isEmpty()
        && overdue(job, "SuccessCriteriaMet").or(() -> overdue(job, "FailureTarget")).isPresent();
  }

  private static Optional<JobCondition> overdue(Job job, String type) {
    return condition(job, type).filter(found -> isLongAgo(found.getLastTransitionTime()));
  }

  /** A pod's time of deletion is the end of its grace period. */
  private static boolean isLost(Pod pod) {
    return pod.isMarkedForDeletion()
        && isLongAgo(pod.getMetadata().getDeletionTimestamp())
        && ends(pod).noneMatch(end -> end.getExitCode() == 0);
  }

  private static boolean isLongAgo(String time) {
    return Timestamps.hasPassed(KUBELET_TIME, time);
  }

  private List<Pod> newestPodsFirst(String namespace, String jobUid) {
    return client
        .pods()
        .inNamespace(namespace)
        .withLabel(JOB_UID, jobUid)
        .list()
        .getItems()
        .stream()
        .sorted(
            Comparator.comparing((Pod pod) -> pod.getMetadata().getCreationTimestamp()).reversed())
        .toList();
  }

  private static JsonNode result(List<Pod> pods) {
    return pods.stream()
        .flatMap(JobReader::ends)
        .filter(end -> end.getExitCode() == 0)
        .map(end -> new TerminationMessage(end).json())
        .filter(JsonNode::isObject)
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** The pod's own message comes first: that of an eviction says more than its exit code. */
  private static Optional<String> failure(Pod pod) {
    return Optional.ofNullable(pod.getStatus())
        .filter(status -> "Failed".equals(status.getPhase()))
        .map(PodStatus::getMessage)
        .or(
            () ->
                ends(pod)
                    .filter(end -> end.getExitCode() != 0)
                    .map(end -> new TerminationMessage(end).cause())
                    .findFirst());
  }

  private static Stream<ContainerStateTerminated> ends(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(
            status ->
                Stream.concat(
                    status.getInitContainerStatuses().stream(),
                    status.getContainerStatuses().stream()))
        .flatMap(container -> Stream.ofNullable(container.getState()))
        .flatMap(state -> Stream.ofNullable(state.getTerminated()));
  }

  private static boolean isPending(Pod pod) {
    return pod.getStatus() == null || "Pending".equals(pod.getStatus().getPhase());
  }

  /** Only Events say that a volume can't be mounted. */
  private Optional<String> obstacle(Pod pod) {
    return PodState.trouble(pod).or(() -> lastWarning(pod));
  }

  private Optional<String> lastWarning(HasMetadata object) {
    // A pod that is still unschedulable says so itself.
    return lastEvent(
            object,
            each ->
                "Warning".equals(each.getType()) && !"FailedScheduling".equals(each.getReason()))
        .map(JobReader::text);
  }

  /** When a CronJob has started its last Job; empty if it hasn't yet. */
  public static Optional<String> lastScheduleTime(CronJob cronJob) {
    return Optional.ofNullable(cronJob.getStatus()).map(CronJobStatus::getLastScheduleTime);
  }

  /**
   * Why a CronJob hasn't started a Job that was due since its last one; only Events say that. An
   * increment may well outlast the pause to the next.
   */
  Optional<String> missedRun(CronJob cronJob, JobPod.Purpose purpose) {
    String last = lastScheduleTime(cronJob).orElse("");
    return lastEvent(
            cronJob, each -> MISSED.contains(each.getReason()) || STARTED.equals(each.getReason()))
        .filter(each -> MISSED.contains(each.getReason()) && timeOf(each).compareTo(last) > 0)
        .filter(
            each -> purpose != JobPod.Purpose.INCREMENT || !STILL_ACTIVE.equals(each.getReason()))
        .map(
            each ->
                STILL_ACTIVE.equals(each.getReason())
                    ? activeJob(cronJob).orElse(text(each))
                    : text(each));
  }

  /** Names the Job that a CronJob waits for, and the machine of its pod. */
  private Optional<String> activeJob(CronJob cronJob) {
    return Stream.ofNullable(cronJob.getStatus())
        .flatMap(status -> status.getActive().stream())
        .flatMap(
            job ->
                newestPodsFirst(cronJob.getMetadata().getNamespace(), job.getUid()).stream()
                    .filter(pod -> pod.getSpec().getNodeName() != null)
                    .map(
                        pod ->
                            "Job %s still runs on the machine %s%s"
                                .formatted(
                                    job.getName(),
                                    pod.getSpec().getNodeName(),
                                    isMachineSilent(pod) ? ", which doesn't answer" : "")))
        .findFirst();
  }

  /** Kubernetes then makes the pod unready, and leaves what the kubelet has said of containers. */
  private static boolean isMachineSilent(Pod pod) {
    Predicate<String> isTrue =
        type ->
            Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .anyMatch(each -> each.getType().equals(type) && each.getStatus().equals("True"));
    return isTrue.test("ContainersReady") && !isTrue.test("Ready");
  }

  private Optional<Event> lastEvent(HasMetadata object, Predicate<Event> counts) {
    return client
        .v1()
        .events()
        .inNamespace(object.getMetadata().getNamespace())
        .withField("involvedObject.uid", object.getMetadata().getUid())
        .list()
        .getItems()
        .stream()
        .filter(counts)
        .max(Comparator.comparing(JobReader::timeOf));
  }

  private static String timeOf(Event event) {
    return Objects.requireNonNullElse(event.getLastTimestamp(), "");
  }

  private static String text(Event event) {
    return event.getReason() + ": " + event.getMessage();
  }

  private static Optional<JobCondition> condition(Job job, String type) {
    return Optional.ofNullable(job.getStatus()).map(JobStatus::getConditions).stream()
        .flatMap(List::stream)
        .filter(each -> each.getType().equals(type) && each.getStatus().equals("True"))
        .findFirst();
  }
}
