package dev.kvorum.client.admin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * A recorded restore.
 *
 * @param phase {@code running}, also after it was killed; {@code completed}, which is final; or
 *     {@code failed}
 * @param backupAtMillis the moment of the newest point that it loads; 0 in a record of 0.3.0
 * @param failure why its last run has failed
 */
public record RestoreInfo(
    String name,
    String backup,
    String phase,
    long backupAtMillis,
    long startedAtMillis,
    long updatedAtMillis,
    Optional<String> failure,
    List<KeyspaceProgress> keyspaces) {

  /** What stands for the backup in the record of a restore to a time. */
  public static String backupBefore(Instant time) {
    return "before-" + time.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
  }

  RestoreInfo(JsonMembers json) {
    this(
        json.text("name"),
        json.text("backup"),
        json.text("phase"),
        json.longValue("backupAtMillis"),
        json.longValue("startedAtMillis"),
        json.longValue("updatedAtMillis"),
        json.optionalText("failure"),
        json.list("keyspaces", KeyspaceProgress::new));
  }

  /**
   * @param phase {@code pending}, {@code loading} or {@code restored}
   * @param rows in the backup
   * @param id of the new keyspace
   */
  public record KeyspaceProgress(
      String name, String phase, long rows, long rowsLoaded, Optional<String> id) {

    KeyspaceProgress(JsonMembers json) {
      this(
          json.text("name"),
          json.text("phase"),
          json.longValue("rows"),
          json.longValue("rowsLoaded"),
          json.optionalText("id"));
    }
  }
}
