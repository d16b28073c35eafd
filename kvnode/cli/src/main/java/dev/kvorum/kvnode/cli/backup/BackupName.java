package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a backup in its target. Two clusters with one target never meet, as each has its own
 * folder.
 *
 * @param id its moment in UTC and four more digits, as {@code 20261226T020000Z-5f0c}
 * @param base the id of the full backup that an increment belongs to; for a full one its own
 */
record BackupName(String cluster, String id, String base) {
  private static final int IDS_PER_MILLI = 65;
  private static final String CLUSTER = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  private static final String ID = "\\d{8}T\\d{6}Z-[0-9a-f]{4}";

  /** The files that kv writes: manifest, mark and parts, and one of them while it is unfinished. */
  private static final String OWN_FILE =
      "manifest\\.json|verified\\.json|[^/.]+/\\d{6,}\\.ndjson\\.gz|(?:[^/.]+/)?\\.\\d+\\.part";

  private static final Pattern FILE =
      Pattern.compile("(" + CLUSTER + ")/(" + ID + ")/(?:" + OWN_FILE + ")");
  private static final Pattern INCREMENT_FILE =
      Pattern.compile(
          BackupTarget.INCREMENTS
              + "/("
              + CLUSTER
              + ")/("
              + ID
              + ")/("
              + ID
              + ")/(?:"
              + OWN_FILE
              + ")");
  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** That of a full backup. */
  BackupName(String cluster, String id) {
    this(cluster, id, id);
  }

  static BackupName of(Cut cut) {
    return of(cut.cluster(), cut.atMillis());
  }

  /** The digits rise with the milliseconds, as the order of ids decides which is the latest. */
  static BackupName of(String cluster, long atMillis) {
    int digits =
        Math.floorMod(atMillis, 1000) * IDS_PER_MILLI + new SecureRandom().nextInt(IDS_PER_MILLI);
    return new BackupName(
        cluster,
        moment(Instant.ofEpochMilli(atMillis)) + "-" + HexFormat.of().toHexDigits((short) digits));
  }

  /** Empty for a file that is no part of a backup, also if it lies in one's folder. */
  static Optional<BackupName> ofFile(String path) {
    Matcher parts = FILE.matcher(path);
    if (parts.matches()) {
      return Optional.of(new BackupName(parts.group(1), parts.group(2)));
    }
    parts = INCREMENT_FILE.matcher(path);
    return parts.matches()
        ? Optional.of(new BackupName(parts.group(1), parts.group(3), parts.group(2)))
        : Optional.empty();
  }

  static boolean isId(String text) {
    return text.matches(ID);
  }

  boolean isIncrement() {
    return !base.equals(id);
  }

  /** That of the same full backup, or of one of its increments. */
  BackupName withId(String other) {
    return new BackupName(cluster, other, base);
  }

  static boolean isCluster(String folder) {
    return folder.matches(CLUSTER);
  }

  /** Whether the path is that of the folder of a cluster or a backup, or of increments. */
  static boolean isFolder(String path) {
    return path.matches(CLUSTER + "(/" + ID + ")?")
        || path.matches(BackupTarget.INCREMENTS + "(/" + CLUSTER + "(/" + ID + "){0,2})?");
  }

  /** To the second. */
  Instant time() {
    return MOMENT.parse(id.substring(0, id.indexOf('-')), Instant::from);
  }

  boolean isBefore(Instant time) {
    return isBefore(id, time);
  }

  static boolean isBefore(String id, Instant time) {
    return id.compareTo(moment(time)) < 0;
  }

  /** The path of the folder with all increments of the full backup. */
  String incrementsFolder() {
    return BackupTarget.INCREMENTS + "/" + cluster + "/" + base;
  }

  String path(String file) {
    return (isIncrement() ? incrementsFolder() : cluster) + "/" + id + "/" + file;
  }

  private static String moment(Instant time) {
    return MOMENT.format(time);
  }
}
