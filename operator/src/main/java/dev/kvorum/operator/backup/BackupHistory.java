package dev.kvorum.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.model.BackupObjects;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What has become of a cluster's backups: the previous status, and what CronJob and Jobs add to it.
 * A Job is complete only if its backup is verified.
 */
public record BackupHistory(BackupStatus before, Optional<CronJob> cronJob, BackupJobs jobs) {

  private static final int LATEST_MAX = 14;

  public static Optional<Instant> lastVerified(BackupStatus status) {
    return Optional.ofNullable(status.lastVerifiedTime()).map(Instant::parse);
  }

  /**
   * @param keep how many backups the target keeps
   */
  public BackupStatus status(int keep) {
    Optional<JobState.Complete> news = newlyVerified();
    Optional<Instant> verified = news.map(JobState.Complete::time).or(() -> lastVerified(before));
    Optional<String> failure =
        jobs.runs().stream()
            .filter(run -> verified.filter(run.created()::isBefore).isEmpty())
            .flatMap(run -> failure(run).stream())
            .findFirst()
            .or(() -> Optional.ofNullable(before.lastFailure()).filter(_ -> news.isEmpty()));
    return new BackupStatus(
        before.enabledTime(),
        cronJob.map(found -> found.getMetadata().getName()).orElse(null),
        verified.map(Instant::toString).orElse(null),
        news.isPresent() ? news.get().result().path("id").textValue() : before.lastVerifiedId(),
        news.isPresent() ? target(news.get()).orElse(null) : before.lastVerifiedTarget(),
        failure.orElse(null),
        latest(news, Math.min(keep, LATEST_MAX)));
  }

  /** Those before a change of the target aren't in the new one. */
  private @Nullable List<BackupStatus.Backup> latest(Optional<JobState.Complete> news, int count) {
    if (news.isEmpty()) {
      return before.latest();
    }
    Optional<String> target = target(news.get());
    Stream<BackupStatus.Backup> seen =
        completed()
            .filter(each -> each.result().has("id") && target(each).equals(target))
            .map(
                each ->
                    new BackupStatus.Backup(
                        each.result().path("id").asText(), each.time().toString()));
    Stream<BackupStatus.Backup> known =
        Stream.ofNullable(before.latest())
            .filter(_ -> target.equals(Optional.ofNullable(before.lastVerifiedTarget())))
            .flatMap(List::stream);
    NavigableMap<String, BackupStatus.Backup> byId = new TreeMap<>(Comparator.reverseOrder());
    Stream.concat(known, seen).forEach(each -> byId.put(each.id(), each));
    return byId.values().stream().limit(count).toList();
  }

  private Stream<JobState.Complete> completed() {
    return jobs.runs().stream()
        .map(BackupJobs.Run::state)
        .filter(JobState.Complete.class::isInstance)
        .map(JobState.Complete.class::cast);
  }

  /** Why a Job can't start now. */
  public Optional<String> obstacle() {
    return jobs.runs().stream()
        .flatMap(
            run ->
                run.state() instanceof JobState.Stuck(String cause)
                    ? Stream.of("Job %s can't start: %s".formatted(run.name(), cause))
                    : Stream.empty())
        .findFirst();
  }

  /** What a newly verified backup has left undone. */
  public List<String> warnings() {
    JsonNode result =
        newlyVerified().map(JobState.Complete::result).orElse(MissingNode.getInstance());
    List<String> warnings = new ArrayList<>();
    List<String> leftOut = result.path("leftOut").findValuesAsText("name");
    if (!leftOut.isEmpty()) {
      warnings.add("it lacks the keyspaces " + String.join(", ", leftOut));
    }
    if (result.has("warning")) {
      warnings.add(result.path("warning").asText());
    }
    return warnings;
  }

  /** The CronJob remembers a Job that was deleted before the operator saw it. */
  private Optional<JobState.Complete> newlyVerified() {
    Instant known = lastVerified(before).orElse(Instant.MIN);
    Optional<JobState.Complete> remembered =
        cronJob
            .map(CronJob::getStatus)
            .map(CronJobStatus::getLastSuccessfulTime)
            .map(time -> new JobState.Complete(Instant.parse(time), MissingNode.getInstance()));
    return Stream.concat(completed(), remembered.stream())
        .filter(each -> each.time().isAfter(known))
        .max(
            Comparator.comparing(JobState.Complete::time)
                .thenComparing(each -> each.result().size()));
  }

  /** Empty for a CronJob of 0.2.0. */
  private Optional<String> target(JobState.Complete backup) {
    return jobs.runs().stream()
        .filter(run -> run.state().equals(backup))
        .map(run -> run.job().getMetadata())
        .findFirst()
        .or(() -> cronJob.map(found -> found.getSpec().getJobTemplate().getMetadata()))
        .map(metadata -> metadata.getAnnotations().get(BackupObjects.TARGET_ANNOTATION));
  }

  private static Optional<String> failure(BackupJobs.Run run) {
    return switch (run.state()) {
      case JobState.Failed(String cause, _) ->
          Optional.of("Job %s has failed: %s".formatted(run.name(), cause));
      case JobState.Running(Optional<String> earlier, _) ->
          earlier.map(
              cause -> "Job %s tries again after a failure: %s".formatted(run.name(), cause));
      case JobState.Lost(String cause) ->
          Optional.of("Job %s waits: %s".formatted(run.name(), cause));
      case JobState.Starting _, JobState.Stuck _, JobState.Complete _ -> Optional.empty();
    };
  }
}
