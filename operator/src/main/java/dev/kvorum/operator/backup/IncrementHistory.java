package dev.kvorum.operator.backup;

import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * What has become of a cluster's increments: the previous status, and what CronJob and Jobs add to
 * it. A Job that has met another run is complete without a point.
 */
public record IncrementHistory(
    Optional<BackupStatus.Increments> before, Optional<CronJob> cronJob, BackupJobs jobs) {
  public static IncrementHistory read(
      KubernetesClient client, KVCluster cluster, BackupStatus status, Optional<CronJob> cronJob) {
    Optional<BackupStatus.Increments> before = Optional.ofNullable(status.increments());
    return new IncrementHistory(
        before,
        cronJob,
        BackupJobs.read(client, cluster, JobPod.Purpose.INCREMENT, cronJob, lastVerified(before)));
  }

  /** Whether the last run that was due has made no point yet. */
  public static boolean isOverdue(BackupStatus.Increments status) {
    return status.lastFailure() != null
        || status.lastScheduleTime() != null
            && lastVerified(Optional.of(status))
                .filter(time -> !time.isBefore(Instant.parse(status.lastScheduleTime())))
                .isEmpty();
  }

  private static Optional<Instant> lastVerified(Optional<BackupStatus.Increments> status) {
    return status.map(BackupStatus.Increments::lastVerifiedTime).map(Instant::parse);
  }

  BackupStatus.Increments status() {
    Optional<JobState.Complete> news = newlyVerified();
    Optional<Instant> verified = news.map(JobState.Complete::time).or(() -> lastVerified(before));
    Optional<String> failure =
        jobs.obstacle()
            .or(() -> jobs.failureAfter(verified))
            .or(() -> jobs.missedRun().map(why -> "a scheduled increment has not started: " + why))
            .or(() -> before.map(BackupStatus.Increments::lastFailure).filter(_ -> news.isEmpty()));
    return new BackupStatus.Increments(
        cronJob.flatMap(JobReader::lastScheduleTime).orElse(null),
        verified.map(Instant::toString).orElse(null),
        news.map(each -> each.result().path("id").asText())
            .or(() -> before.map(BackupStatus.Increments::lastVerifiedId))
            .orElse(null),
        failure.orElse(null),
        news.map(each -> each.result().path("leftOut").findValuesAsText("name"))
            .or(() -> before.map(BackupStatus.Increments::leftOut))
            .filter(names -> !names.isEmpty())
            .orElse(null));
  }

  Optional<JobState.Complete> newlyVerified() {
    Instant known = lastVerified(before).orElse(Instant.MIN);
    return jobs.completed()
        .filter(each -> each.result().has("id") && each.time().isAfter(known))
        .max(Comparator.comparing(JobState.Complete::time));
  }
}
