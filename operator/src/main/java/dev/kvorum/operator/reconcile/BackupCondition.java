package dev.kvorum.operator.reconcile;

import static dev.kvorum.operator.reconcile.BackupReport.CONDITION;

import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.backup.BackupHistory;
import dev.kvorum.operator.backup.JobReader;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.plan.Reason;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The condition {@code BackedUp} of a cluster whose {@code spec.backup} can be carried out. */
record BackupCondition(KVClusterSpec spec, BackupHistory history, ConditionMetadata metadata) {
  static final String NOTHING_SERVES = "NothingServes";

  private static final String MISSED = "BackupMissed";
  private static final Duration INCREMENT_DELAY_MAX = Duration.ofMinutes(15);

  /**
   * @param missing an object of the target that doesn't exist
   */
  Condition of(BackupStatus status, Optional<String> missing) {
    return missing
        .map(what -> failure("TargetIncomplete", "no backup can start: " + what))
        .or(() -> history.jobs().obstacle().map(why -> failure("BackupStuck", why)))
        .or(
            () ->
                Optional.ofNullable(status.lastFailure()).map(why -> failure("BackupFailed", why)))
        .or(this::suspended)
        .or(this::missed)
        .or(() -> Optional.ofNullable(status.increments()).flatMap(this::ofIncrements))
        .or(() -> elsewhere(status))
        .orElseGet(
            () ->
                status.lastVerifiedTime() == null
                    ? metadata.unknown(CONDITION, "NoBackupYet", "no backup has been verified yet")
                    : metadata.condition(CONDITION, true, "Verified", withFindings(status)));
  }

  Condition nothingServes() {
    return metadata.unknown(
        CONDITION,
        NOTHING_SERVES,
        "the CronJob is suspended while all keyspaces are retired or standbys");
  }

  private static String withFindings(BackupStatus status) {
    return verified(status)
        + damage(status).map(text -> "; " + text).orElse("")
        + (status.warning() == null ? "" : "; " + status.warning());
  }

  static Optional<String> damage(BackupStatus status) {
    return Optional.ofNullable(status.damaged())
        .map(ids -> "these points are damaged: " + String.join(", ", ids));
  }

  static String verified(BackupStatus status) {
    return "%s was verified at %s"
        .formatted(
            status.lastVerifiedId() == null ? "a backup" : "backup " + status.lastVerifiedId(),
            status.lastVerifiedTime());
  }

  /** It stays while the Job before runs, though Kubernetes drops its Event after an hour. */
  private Optional<Condition> missed() {
    String lastRun = history.cronJob().flatMap(JobReader::lastScheduleTime).orElse("");
    return history
        .jobs()
        .missedRun()
        .map(why -> "a scheduled backup has not started: " + why)
        .or(
            () ->
                metadata.before().stream()
                    .filter(
                        _ -> history.cronJob().filter(BackupCondition::hasActiveJob).isPresent())
                    .filter(
                        each ->
                            each.getReason().equals(MISSED)
                                && each.getLastTransitionTime().compareTo(lastRun) > 0)
                    .map(Condition::getMessage)
                    .findFirst())
        .map(message -> failure(MISSED, message));
  }

  private Optional<Condition> ofIncrements(BackupStatus.Increments increments) {
    if (increments.lastFailure() != null) {
      return Optional.of(failure("IncrementFailed", increments.lastFailure()));
    }
    return Optional.ofNullable(increments.dueTime())
        .filter(due -> Instant.parse(due).plus(INCREMENT_DELAY_MAX).isBefore(metadata.now()))
        .map(
            due ->
                failure(
                    "IncrementOverdue",
                    "an increment has been due since %s: see the log of its Job".formatted(due)));
  }

  private static boolean hasActiveJob(CronJob cronJob) {
    return cronJob.getStatus() != null && !cronJob.getStatus().getActive().isEmpty();
  }

  private Optional<Condition> suspended() {
    if (history.cronJob().filter(ScheduledBackups::isSuspended).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        spec.backup().suspend()
            ? metadata.unknown(CONDITION, "Suspended", "backup.suspend is true")
            : metadata.unknown(
                CONDITION,
                (spec.hibernate() ? Reason.HIBERNATING : Reason.STARTING).word(),
                "the CronJob is suspended until the nodes serve"));
  }

  private Optional<Condition> elsewhere(BackupStatus status) {
    String target = BackupObjects.target(spec.backup());
    return Optional.ofNullable(status.lastVerifiedTarget())
        .filter(former -> !former.equals(target))
        .map(
            former ->
                metadata.unknown(
                    CONDITION,
                    "NoBackupYet",
                    "%s has no verified backup yet; the last one is in %s"
                        .formatted(target, former)));
  }

  private Condition failure(String reason, String message) {
    return metadata.condition(CONDITION, false, reason, message);
  }
}
