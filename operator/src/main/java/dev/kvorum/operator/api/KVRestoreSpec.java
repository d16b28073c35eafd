package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What to restore. Absent members are null. Its values become arguments of a pod that has an
 * administrator's token, so each has a strict form.
 */
@ValidationRule(
    value = "self == oldSelf",
    message = "a KVRestore can't be changed: delete it and apply it again")
@ValidationRule(
    value = "!has(self.backup) || self.backup.matches('^" + KVRestoreSpec.BACKUP_ID + "$')",
    message =
        "backup must be the id of a backup, as 20261229T020000Z-5f0c; latest would mean another one each day")
@ValidationRule(
    value = "has(self.backup) != has(self.before)",
    message = "name either a backup or a time in before")
@ValidationRule(
    value = KVRestoreSpec.TIME_RULE,
    message = "before must be " + KVRestoreSpec.TIME_FORM)
@ValidationRule(value = "!has(self.salvage) || has(self.backup)", message = "salvage needs backup")
@ValidationRule(
    value = "!has(self.into) || has(self.keyspace)",
    message = "into needs keyspace: only one keyspace can get another name")
@ValidationRule(
    value = "!has(self.prefix) || (has(self.keyspace) && !has(self.replace))",
    message = "prefix needs keyspace, and takes no replace: it is copied into one that exists")
@ValidationRule(
    value = "has(self.prefix) || !(has(self.overwrite) || has(self.dryRun))",
    message = "overwrite and dryRun need prefix")
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVRestoreSpec(
    @JsonPropertyDescription("The KVCluster in the same namespace that gets the data.")
        @Required
        @Size(max = 63)
        @Pattern(KVCluster.NAME)
        String cluster,
    @JsonPropertyDescription("The id of a backup or an increment, as 20261229T020000Z-5f0c.")
        @Size(max = 32)
        String backup,
    @JsonPropertyDescription(
            "In place of backup: the last backup or increment before "
                + KVRestoreSpec.TIME_FORM
                + ".")
        @Size(max = 32)
        String before,
    @JsonPropertyDescription("Where the backup is; without: the cluster's spec.backup.target.")
        BackupLocation target,
    @JsonPropertyDescription("Only this keyspace of the backup; without: all.")
        @Pattern(KVRestoreSpec.KEYSPACE)
        @Size(max = 63)
        String keyspace,
    @JsonPropertyDescription(
            "The name that this keyspace gets, or the keyspace that gets the prefix; without: its own.")
        @Pattern(KVRestoreSpec.KEYSPACE)
        @Size(max = 63)
        String into,
    @JsonPropertyDescription(
            "The data that goes. Without it, only keyspaces that are absent or were never written"
                + " are restored. The status of a refused KVRestore has the ids.")
        Replacement replace,
    @JsonPropertyDescription("For backups that were salvaged from volumes.") Salvage salvage,
    @JsonPropertyDescription(
            "Make no keyspace: copy the keys that begin with this into the live one, each with its own TTL. Keys that exist are left alone.")
        @Size(min = 1, max = 1024)
        String prefix,
    @JsonPropertyDescription(
            "With prefix: also write the keys that exist. A leaderless keyspace needs it.")
        Boolean overwrite,
    @JsonPropertyDescription("With prefix: count the keys, and write nothing.") Boolean dryRun) {

  static final String BACKUP_ID = "[0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}";
  static final String TIME_FORM = "a time with seconds and zone, as 2026-12-29T14:03:00Z";

  /** The conversion refuses a day that doesn't exist. */
  static final String TIME_RULE =
      "!has(self.before) || (self.before.matches('^[-0-9]{10}T[:0-9]{8}(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$') && int(timestamp(self.before)) > 0)";

  static final String KEYSPACE = "^[a-z][a-z0-9-]*$";

  public static KVRestoreSpec ofAllKeyspaces(
      String cluster, String backup, BackupLocation target, Salvage salvage) {
    return new KVRestoreSpec(
        cluster, backup, null, target, null, null, null, salvage, null, null, null);
  }

  /** Keyspaces of one cluster, by ids that are never used again. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Replacement(
      @JsonPropertyDescription("Of the cluster that gets the data: its status.clusterId.")
          @Required
          @Size(max = 36)
          @Pattern("^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$")
          String clusterId,
      @JsonPropertyDescription("They count as dropped afterwards, and are kept for 7 days.")
          @Required
          @Size(max = 1024)
          List<KeyspaceId> keyspaces) {}

  /** A keyspace as it is before the restore. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record KeyspaceId(
      @JsonPropertyDescription("Of the keyspace.")
          @Required
          @Size(max = 63)
          @Pattern(KVRestoreSpec.KEYSPACE)
          String name,
      @JsonPropertyDescription("As kv keyspaces list shows it, in quotes.")
          @Required
          @Size(max = 20)
          @Pattern("^[0-9]+$")
          String id) {}

  /** How to combine the backups of salvaged volumes. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Salvage(
      @JsonPropertyDescription(
              "The ids of the other volumes' backups, with commas. Each shard comes from the volume with its newest copy.")
          @Size(max = 512)
          @Pattern("^" + BACKUP_ID + "(, ?" + BACKUP_ID + ")*$")
          String otherBackups,
      @JsonPropertyDescription("Restore the other keys if some shards are on none of the volumes.")
          Boolean incomplete,
      @JsonPropertyDescription(
              "The ids of the backups that win where the volumes can't prove which copy of a shard is newer. A restore that needs this choice is refused, and names the ids.")
          @Size(max = 32)
          List<@Pattern("^" + BACKUP_ID + "$") @Size(max = 32) String> prefer) {

    /** The ids of a backup and of the other volumes' backups, sorted. */
    public static List<String> allBackups(String backup, @Nullable Salvage salvage) {
      Stream<String> others =
          Optional.ofNullable(salvage).map(Salvage::otherBackups).stream()
              .flatMap(ids -> Stream.of(ids.split(", ?")));
      return Stream.concat(Stream.of(backup), others).distinct().sorted().toList();
    }
  }
}
