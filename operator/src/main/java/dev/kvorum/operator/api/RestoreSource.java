package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/** The backup that a new cluster begins with. Absent members are null. */
@ValidationRule(
    value = "self.backup.matches('^(latest|" + KVRestoreSpec.BACKUP_ID + ")$')",
    message = "restoreFrom.backup must be latest or the id of a backup, as 20261229T020000Z-5f0c")
@ValidationRule(
    value = KVRestoreSpec.TIME_RULE,
    message = "restoreFrom.before must be " + KVRestoreSpec.TIME_FORM)
@ValidationRule(
    value = "!has(self.before) || self.backup == 'latest'",
    message = "restoreFrom takes either the id of a backup or a time in before")
@ValidationRule(
    value = "!has(self.salvage) || self.backup != 'latest'",
    message = "restoreFrom.salvage needs the id of a backup")
@JsonIgnoreProperties(ignoreUnknown = true)
public record RestoreSource(
    @JsonPropertyDescription(
            "The id of a backup or an increment, or latest for the newest verified one.")
        @Default(RestoreSource.LATEST)
        @Size(max = 32)
        String backup,
    @JsonPropertyDescription("For latest: the last one before " + KVRestoreSpec.TIME_FORM + ".")
        @Size(max = 32)
        String before,
    @JsonPropertyDescription(
            "For latest, if several clusters have backups there: the id of the one that has made it, or its first eight digits.")
        @Size(min = 8, max = 36)
        @Pattern("^[0-9a-f][-0-9a-f]*$")
        String clusterId,
    @JsonPropertyDescription("Where the backup is; without: spec.backup.target.")
        BackupLocation target,
    @JsonPropertyDescription("Set this if backup was salvaged from one of several volumes.")
        KVRestoreSpec.Salvage salvage) {
  public static final String LATEST = "latest";

  public RestoreSource {
    backup = backup == null ? LATEST : backup;
  }

  /** The ids of the backup and of the other salvaged volumes, sorted. */
  public List<String> backups() {
    return KVRestoreSpec.Salvage.allBackups(backup, salvage);
  }
}
