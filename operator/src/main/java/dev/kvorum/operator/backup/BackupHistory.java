package dev.kvorum.operator.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.model.BackupObjects;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
   * @param increments empty without their schedule
   */
  public BackupStatus status(int keep, Optional<IncrementHistory> increments) {
    Optional<JobState.Complete> news = newlyVerified();
    Optional<Instant> verified = news.map(JobState.Complete::time).or(() -> lastVerified(before));
    Optional<String> known = Optional.ofNullable(before.lastFailure());
    Optional<String> failure =
        jobs.failureAfter(verified, known).or(() -> known.filter(_ -> news.isEmpty()));
    List<JobState.Complete> points =
        Stream.concat(news.stream(), increments.flatMap(IncrementHistory::newlyVerified).stream())
            .toList();
    Optional<JsonNode> findings = newestFindings(points);
    return new BackupStatus(
        before.enabledTime(),
        cronJob.map(found -> found.getMetadata().getName()).orElse(null),
        verified.map(Instant::toString).orElse(null),
        news.isPresent() ? news.get().result().path("id").textValue() : before.lastVerifiedId(),
        news.isPresent() ? target(news.get()).orElse(null) : before.lastVerifiedTarget(),
        failure.orElse(null),
        latest(news, Math.min(keep, LATEST_MAX)),
        newestPoint(points.stream()),
        increments.map(IncrementHistory::status).orElse(null),
        findings.isPresent() ? damaged(findings.get()) : before.damaged(),
        findings.isPresent() ? findings.get().path("warning").textValue() : before.warning());
  }

  /** A run whose pod is lost, or whose image is old, says nothing about the target. */
  private Optional<JsonNode> newestFindings(List<JobState.Complete> points) {
    List<Instant> known =
        Stream.concat(
                lastVerified(before).stream(),
                IncrementHistory.lastVerified(Optional.ofNullable(before.increments())).stream())
            .toList();
    return points.stream()
        .filter(
            each -> each.result().has("damaged") && known.stream().noneMatch(each.time()::isBefore))
        .max(Comparator.comparing(JobState.Complete::time))
        .map(JobState.Complete::result);
  }

  private static @Nullable List<String> damaged(JsonNode findings) {
    List<String> ids = findings.path("damaged").valueStream().map(JsonNode::asText).toList();
    return ids.isEmpty() ? null : ids;
  }

  private @Nullable String newestPoint(Stream<JobState.Complete> news) {
    return Stream.concat(
            Stream.ofNullable(before.newestPointTime()).map(Instant::parse),
            news.map(each -> each.result().path("atMillis"))
                .filter(JsonNode::isNumber)
                .map(
                    millis ->
                        Instant.ofEpochMilli(millis.longValue()).truncatedTo(ChronoUnit.SECONDS)))
        .max(Comparator.naturalOrder())
        .map(Instant::toString)
        .orElse(null);
  }

  /** Those before a change of the target aren't in the new one. */
  private @Nullable List<BackupStatus.Backup> latest(Optional<JobState.Complete> news, int count) {
    if (news.isEmpty()) {
      return before.latest();
    }
    Optional<String> target = target(news.get());
    Stream<BackupStatus.Backup> seen =
        jobs.completed()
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

  /** What a newly verified backup has left undone. */
  public List<String> warnings() {
    JsonNode result =
        newlyVerified().map(JobState.Complete::result).orElse(MissingNode.getInstance());
    List<String> warnings = new ArrayList<>();
    List<String> leftOut = leftOut(result);
    if (!leftOut.isEmpty()) {
      warnings.add("it lacks the keyspaces " + String.join(", ", leftOut));
    }
    if (result.has("warning")) {
      warnings.add(result.path("warning").asText());
    }
    return warnings;
  }

  /** The keyspaces that a Job has left out. A retired one is no loss: a standby has its data. */
  static List<String> leftOut(JsonNode result) {
    return result
        .path("leftOut")
        .valueStream()
        .filter(each -> !each.path("reason").asText().equals("retired"))
        .map(each -> each.path("name").asText())
        .toList();
  }

  /** The CronJob remembers a Job that was deleted before the operator saw it. */
  private Optional<JobState.Complete> newlyVerified() {
    Instant known = lastVerified(before).orElse(Instant.MIN);
    Optional<JobState.Complete> remembered =
        cronJob
            .map(CronJob::getStatus)
            .map(CronJobStatus::getLastSuccessfulTime)
            .map(time -> new JobState.Complete(Instant.parse(time), MissingNode.getInstance()));
    return Stream.concat(jobs.completed(), remembered.stream())
        .filter(each -> each.time().isAfter(known))
        .max(
            Comparator.comparing(JobState.Complete::time)
                .thenComparing(each -> each.result().size()));
  }

  private Optional<String> target(JobState.Complete backup) {
    return jobs.runs().stream()
        .filter(run -> run.state().equals(backup))
        .map(run -> run.job().getMetadata())
        .findFirst()
        .or(() -> cronJob.map(found -> found.getSpec().getJobTemplate().getMetadata()))
        .map(metadata -> metadata.getAnnotations().get(BackupObjects.TARGET_ANNOTATION));
  }
}
