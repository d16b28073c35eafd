package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** The state of scheduled backups. It outlasts their Jobs, which Kubernetes deletes. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupStatus(
    @JsonPropertyDescription("When the operator first saw spec.backup.") String enabledTime,
    @JsonPropertyDescription("The name of the CronJob; absent while there is none.") String cronJob,
    @JsonPropertyDescription("When the last verified backup ended.") String lastVerifiedTime,
    @JsonPropertyDescription("The id of that backup, if its pod has reported it.")
        String lastVerifiedId,
    @JsonPropertyDescription("The URL or the claim that has that backup.")
        String lastVerifiedTarget,
    @JsonPropertyDescription("Why the last attempt failed, until a later one is verified.")
        String lastFailure,
    @JsonPropertyDescription("The latest verified backups in that target, the newest first.")
        List<Backup> latest,
    @JsonPropertyDescription(
            "The moment of the newest verified backup or increment: a lost cluster lacks later writes, and more in keyspaces without increments.")
        String newestPointTime,
    @JsonPropertyDescription("Absent until the first run of spec.backup.incrementSchedule is due.")
        Increments increments,
    @JsonPropertyDescription(
            "The ids of the damaged backups and increments that the last run has found in the target, ten at most.")
        List<String> damaged,
    @JsonPropertyDescription("What the last run has warned of, such as a backup from the future.")
        String warning) {

  public static BackupStatus enabledAt(String time) {
    return new BackupStatus(time, null, null, null, null, null, null, null, null, null, null);
  }

  /** The state of scheduled increments. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Increments(
      @JsonPropertyDescription("Since when a point is due; absent while none is.") String dueTime,
      @JsonPropertyDescription("When the last run that has made a point ended.")
          String lastVerifiedTime,
      @JsonPropertyDescription("The id of that point.") String lastVerifiedId,
      @JsonPropertyDescription(
              "Why the last run failed or can't start, until a later one has made a point.")
          String lastFailure,
      @JsonPropertyDescription("The keyspaces that only full backups have.") List<String> leftOut,
      @JsonPropertyDescription(
              "The keyspaces of which the last increment has all keys, not only the changed ones.")
          List<String> whole) {}

  /** A verified backup. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Backup(
      @JsonPropertyDescription("For a KVRestore or spec.restoreFrom.") String id,
      @JsonPropertyDescription("When it ended.") String time) {}
}
