package dev.kvorum.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What has become of a cluster's increments: the previous status, and what CronJob and Jobs add to
 * it. A Job that has met another run is complete without a point.
 */
public record IncrementHistory(
    Optional<BackupStatus.Increments> before,
    Optional<CronJob> cronJob,
    BackupJobs jobs,
    Instant now) {
  public static IncrementHistory read(
      KubernetesClient client,
      KVCluster cluster,
      BackupStatus status,
      Optional<CronJob> cronJob,
      Instant now) {
    Optional<BackupStatus.Increments> before = Optional.ofNullable(status.increments());
    return new IncrementHistory(
        before,
        cronJob,
        BackupJobs.read(client, cluster, JobPod.Purpose.INCREMENT, cronJob, lastVerified(before)),
        now);
  }

  /** The keyspaces that a new increment has whole, as the last known one had. */
  public List<String> wholeAgain() {
    List<String> earlier = before.map(BackupStatus.Increments::whole).orElse(List.of());
    return newlyVerified().stream()
        .flatMap(each -> whole(each).stream())
        .filter(earlier::contains)
        .toList();
  }

  private static List<String> whole(JobState.Complete run) {
    return run.result().path("whole").valueStream().map(JsonNode::asText).toList();
  }

  static Optional<Instant> lastVerified(Optional<BackupStatus.Increments> status) {
    return status.map(BackupStatus.Increments::lastVerifiedTime).map(Instant::parse);
  }

  BackupStatus.Increments status() {
    Optional<JobState.Complete> news = newlyVerified();
    Optional<Instant> verified = news.map(JobState.Complete::time).or(() -> lastVerified(before));
    Optional<String> known = before.map(BackupStatus.Increments::lastFailure);
    Optional<String> failure =
        jobs.obstacle()
            .or(() -> jobs.failureAfter(verified, known))
            .or(() -> jobs.missedRun().map(why -> "a scheduled increment has not started: " + why))
            .or(() -> known.filter(_ -> news.isEmpty()));
    return new BackupStatus.Increments(
        dueTime(verified).orElse(null),
        verified.map(Instant::toString).orElse(null),
        news.map(each -> each.result().path("id").asText())
            .or(() -> before.map(BackupStatus.Increments::lastVerifiedId))
            .orElse(null),
        failure.orElse(null),
        names(
            news.map(each -> BackupHistory.leftOut(each.result())),
            BackupStatus.Increments::leftOut),
        names(news.map(IncrementHistory::whole), BackupStatus.Increments::whole));
  }

  private @Nullable List<String> names(
      Optional<List<String>> news, Function<BackupStatus.Increments, List<String>> known) {
    return news.or(() -> before.map(known))
        .filter(names -> !names.isEmpty())
        .map(names -> names.stream().sorted().toList())
        .orElse(null);
  }

  /**
   * The start of the first run after the last point, or since when there is no CronJob. The CronJob
   * has only the time for which a run was scheduled, so one that has waited for its predecessor
   * counts by its Job.
   */
  private Optional<String> dueTime(Optional<Instant> verified) {
    Predicate<String> isOpen =
        time -> verified.filter(point -> !point.isBefore(Instant.parse(time))).isEmpty();
    Optional<String> started =
        cronJob.isEmpty()
            ? Optional.of(now.truncatedTo(ChronoUnit.SECONDS).toString())
            : cronJob.flatMap(JobReader::lastScheduleTime);
    return started
        .filter(isOpen)
        .or(() -> jobs.firstIncompleteAfter(verified).map(Instant::toString))
        .map(time -> before.map(BackupStatus.Increments::dueTime).filter(isOpen).orElse(time));
  }

  Optional<JobState.Complete> newlyVerified() {
    Instant known = lastVerified(before).orElse(Instant.MIN);
    return jobs.completed()
        .filter(each -> each.result().has("id") && each.time().isAfter(known))
        .max(Comparator.comparing(JobState.Complete::time));
  }
}
