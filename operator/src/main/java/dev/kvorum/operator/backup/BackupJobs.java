package dev.kvorum.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The Jobs of a cluster's backups that the status may not know yet, newest first. They include
 * those of {@code kubectl create job --from=cronjob/…}.
 *
 * @param missedRun why the CronJob hasn't started the last run that was due
 */
public record BackupJobs(List<Run> runs, Optional<String> missedRun) {

  private static final String ATTEMPTS_USED_UP = "BackoffLimitExceeded";

  /** A Job and its state. */
  public record Run(Job job, JobState state) {

    String name() {
      return job.getMetadata().getName();
    }

    /**
     * Why it has failed, or its last attempt. Once its pods are deleted, a Job only says that its
     * attempts are used up, so the cause that is known from its pods stays.
     */
    Optional<String> failure(Optional<String> known) {
      String hasFailed = "Job %s has failed: ".formatted(name());
      return switch (state) {
        case JobState.Failed(String cause, _) ->
            known
                .filter(text -> text.startsWith(hasFailed) && cause.startsWith(ATTEMPTS_USED_UP))
                .or(() -> Optional.of(hasFailed + cause));
        case JobState.Running(Optional<String> earlier, _) ->
            earlier.map(cause -> "Job %s tries again after a failure: %s".formatted(name(), cause));
        case JobState.Lost(String cause) ->
            Optional.of("Job %s waits: %s".formatted(name(), cause));
        case JobState.Starting _, JobState.Stuck _, JobState.Complete _ -> Optional.empty();
      };
    }

    Instant created() {
      return Instant.parse(job.getMetadata().getCreationTimestamp());
    }
  }

  /**
   * @param lastVerified Jobs that had completed by then are left out, which saves reading their
   *     pods
   */
  public static BackupJobs read(
      KubernetesClient client,
      KVCluster cluster,
      JobPod.Purpose purpose,
      Optional<CronJob> cronJob,
      Optional<Instant> lastVerified) {
    JobReader reader = new JobReader(client);
    Instant known = lastVerified.orElse(Instant.MIN);
    return new BackupJobs(
        client
            .resources(Job.class)
            .inNamespace(cluster.getMetadata().getNamespace())
            .withLabels(purpose.labels(cluster.getMetadata().getName()))
            .list()
            .getItems()
            .stream()
            .filter(
                job ->
                    JobReader.isHeld(job)
                        || JobReader.completion(job).map(known::isBefore).orElse(true))
            .map(job -> new Run(job, reader.state(job)))
            .sorted(Comparator.comparing(Run::created).reversed())
            .toList(),
        cronJob.flatMap(found -> reader.missedRun(found, purpose)));
  }

  /** With the Jobs of increments that had no backup to follow, and have made one. */
  public BackupJobs withBackupsOf(BackupJobs increments) {
    Stream<Run> backups =
        increments.runs.stream()
            .filter(
                run ->
                    run.state() instanceof JobState.Complete(_, JsonNode result)
                        && result.path("source").asText().equals("cut"));
    return new BackupJobs(
        Stream.concat(runs.stream(), backups)
            .sorted(Comparator.comparing(Run::created).reversed())
            .toList(),
        missedRun);
  }

  Stream<JobState.Complete> completed() {
    return runs.stream()
        .map(Run::state)
        .filter(JobState.Complete.class::isInstance)
        .map(JobState.Complete.class::cast);
  }

  /**
   * The newest failure of a Job that began after the last success.
   *
   * @param known the failure in the previous status
   */
  Optional<String> failureAfter(Optional<Instant> success, Optional<String> known) {
    return runsAfter(success).flatMap(run -> run.failure(known).stream()).findFirst();
  }

  /** When the first Job began that follows the last success, and has not completed. */
  Optional<Instant> firstIncompleteAfter(Optional<Instant> success) {
    return runsAfter(success)
        .filter(run -> !(run.state() instanceof JobState.Complete))
        .map(Run::created)
        .min(Comparator.naturalOrder());
  }

  private Stream<Run> runsAfter(Optional<Instant> success) {
    return runs.stream().filter(run -> success.filter(run.created()::isBefore).isEmpty());
  }

  /** Why a Job can't start now. */
  public Optional<String> obstacle() {
    return runs.stream()
        .flatMap(
            run ->
                run.state() instanceof JobState.Stuck(String cause)
                    ? Stream.of("Job %s can't start: %s".formatted(run.name(), cause))
                    : Stream.empty())
        .findFirst();
  }

  /**
   * Deletes Jobs that can't start and are of an earlier spec. Otherwise:
   *
   * <ol>
   *   <li>The spec names a wrong Secret, and a Job's pod waits for it.
   *   <li>A user corrects the name, which doesn't change the Job.
   *   <li>No other backup starts until that Job's deadline, 12 hours later.
   * </ol>
   */
  public void deleteOutdated(KubernetesClient client, CronJob current) {
    Optional<String> wanted = template(current.getSpec().getJobTemplate().getMetadata());
    runs.stream()
        .filter(run -> run.state() instanceof JobState.Stuck)
        .filter(run -> !template(run.job().getMetadata()).equals(wanted))
        .forEach(run -> client.resource(run.job()).delete());
  }

  /** Deletes Jobs that have their result and can't end. Otherwise the CronJob starts no other. */
  public void deleteHeld(KubernetesClient client) {
    runs.stream()
        .map(Run::job)
        .filter(JobReader::isHeld)
        .forEach(job -> client.resource(job).delete());
  }

  static Optional<String> template(ObjectMeta metadata) {
    return Optional.ofNullable(metadata.getAnnotations().get(BackupObjects.TEMPLATE_ANNOTATION));
  }
}
