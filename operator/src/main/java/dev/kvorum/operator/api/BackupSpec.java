package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;

/** Scheduled backups of a cluster. */
@ValidationRule(
    value = "self.keep >= 1",
    message = "backup.keep must be at least 1: it counts the verified backups that stay")
@ValidationRule(
    value = "!has(self.keepDropped) || self.keepDropped.matches('^[0-9]{1,4}[hd]$')",
    message = "backup.keepDropped must be whole hours or days, as 30d")
@JsonIgnoreProperties(ignoreUnknown = true)
public record BackupSpec(
    @JsonPropertyDescription("Where the backups are stored.") @Required BackupLocation target,
    @JsonPropertyDescription("In the format of a CronJob.")
        @Default(BackupSpec.NIGHTLY)
        @Size(min = 1, max = 256)
        String schedule,
    @JsonPropertyDescription(
            "The schedule of incremental backups, as */5 * * * *. They have the keyspaces whose historyKeeps is renewals or values. Without: none.")
        @Size(min = 1, max = 256)
        String incrementSchedule,
    @JsonPropertyDescription(
            "Of the schedules, as Europe/Berlin. Without: that of Kubernetes' controller manager. A run between 1:00 and 3:59 may be skipped or repeated when clocks change.")
        @Size(min = 1, max = 64)
        String timeZone,
    @JsonPropertyDescription("How many verified backups stay.") @Default("14") Integer keep,
    @JsonPropertyDescription(
            "The last backup of a dropped or replaced keyspace is deleted once it is this much older than all kept backups, as 30d. Without: never.")
        @Size(max = 5)
        String keepDropped,
    @JsonPropertyDescription(
            "True: write backups without KV_BACKUP_KEY although the newest one is encrypted. Needs a backup image from 0.8.0 on. Without: the Jobs fail in that case.")
        Boolean plain,
    @JsonPropertyDescription("No scheduled backup or increment starts while this is true.")
        @Default("false")
        Boolean suspend,
    @JsonPropertyDescription(
            "The image of backups and restores. Without: docker.io/kvorum/backup with the"
                + " operator's version.")
        String image,
    @JsonPropertyDescription("Names of Secrets, in addition to pod.imagePullSecrets.")
        List<String> imagePullSecrets,
    @JsonPropertyDescription(
            "CPU and memory of a backup or restore. Without: requests of 250m and 256Mi, and a"
                + " limit of 512Mi.")
        ResourceRequirements resources) {

  /** No change of clocks skips or repeats this time, in any zone. */
  static final String NIGHTLY = "0 4 * * *";

  public BackupSpec {
    schedule = schedule == null ? NIGHTLY : schedule;
    keep = keep == null ? Integer.valueOf(14) : keep;
    suspend = suspend != null && suspend;
    imagePullSecrets = imagePullSecrets == null ? List.of() : imagePullSecrets;
  }
}
