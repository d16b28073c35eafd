package dev.kvorum.kvnode.cli.backup;

import java.security.SecureRandom;
import java.text.ParsePosition;
import java.time.Duration;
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
  /** The folder of all increments. */
  static final String INCREMENTS = "increments/";

  private static final int IDS_PER_MILLI = 65;
  private static final String CLUSTER = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  private static final String ID = "\\d{8}T\\d{6}Z-[0-9a-f]{4}";

  /** The files that kv writes: manifest, mark and parts, and one of them while it is unfinished. */
  private static final String OWN_FILE =
      "manifest\\.json|verified\\.json|[^/.]+/\\d{6,}\\.ndjson\\.gz|(?:[^/.]+/)?\\.\\d+\\.part";

  private static final Pattern FILE =
      Pattern.compile(
          "(?:%s)?(%s)/(%s)/(?:(%3$s)/)?(?:%s)".formatted(INCREMENTS, CLUSTER, ID, OWN_FILE));

  private static final DateTimeFormatter MOMENT =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** That of a full backup. */
  BackupName(String cluster, String id) {
    this(cluster, id, id);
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
    if (!parts.matches() || path.startsWith(INCREMENTS) == (parts.group(3) == null)) {
      return Optional.empty();
    }
    var full = new BackupName(parts.group(1), parts.group(2));
    return Optional.of(parts.group(3) == null ? full : full.withId(parts.group(3)));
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

  /** Whether the path ends with the folder of a cluster, a backup or an increment. */
  static boolean isFolder(String path) {
    String last = path.substring(path.lastIndexOf('/') + 1);
    return last.contains("-") && (isCluster(last) || isId(last));
  }

  BackupName full() {
    return withId(base);
  }

  /** To the second. */
  Instant time() {
    return time(id);
  }

  static Instant time(String idOrMoment) {
    return Instant.from(MOMENT.parse(idOrMoment, new ParsePosition(0)));
  }

  boolean isBefore(Instant time) {
    return isBefore(id, time);
  }

  static boolean isBefore(String id, Instant time) {
    return id.compareTo(moment(time)) < 0;
  }

  /** The path of the folder with all increments of the full backup. */
  String incrementsFolder() {
    return INCREMENTS + cluster + "/" + base;
  }

  String path(String file) {
    return (isIncrement() ? incrementsFolder() : cluster) + "/" + id + "/" + file;
  }

  /** What the ids of that second begin with. */
  static String moment(Instant time) {
    return MOMENT.format(time);
  }

  String describe() {
    return (isIncrement() ? "increment " : "backup ") + id;
  }

  /** As {@code backup 20261226T020000Z-5f0c, which is 3h20m older}. */
  String olderThan(BackupName other) {
    String age = Duration.between(time(), other.time()).abs().toString().substring("PT".length());
    return (id.compareTo(other.id) < 0
            ? "%s, which is %s older"
            : "%s, which is older, but dated %s later")
        .formatted(describe(), age.toLowerCase(Locale.ROOT));
  }
}
