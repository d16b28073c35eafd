package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the last point before the time of {@code --before}. */
record PointInTime(BackupRepository repository, PrintStream err) {
  static final String FORM =
      "a time with its zone, as 2026-12-29T14:03:00Z or 2026-12-29T15:03+01:00";

  /** A cut takes its views within this time after its date. */
  private static final Duration CUT_MAX = Duration.ofSeconds(1);

  /**
   * Also reads a space for the T, UTC for the Z, a decimal comma, and an offset without a colon.
   */
  static Optional<Instant> parse(String text) {
    String iso =
        text.strip()
            .toUpperCase(Locale.ROOT)
            .replace(',', '.')
            .replaceFirst("^(\\S{10}) ", "$1T")
            .replaceFirst(" ?UTC$", "Z")
            .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
    try {
      return Optional.of(OffsetDateTime.parse(iso).toInstant().truncatedTo(ChronoUnit.SECONDS));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * The newest verified point of a running cluster whose cut was complete by then.
   *
   * @param all the points, the oldest first
   * @param own the cluster that counts if the points are of several
   */
  BackupFolder find(String text, List<BackupFolder> all, Supplier<String> own) throws IOException {
    Map<String, List<BackupFolder>> byCluster =
        all.stream()
            .collect(
                Collectors.groupingBy(
                    each -> each.name().cluster(), TreeMap::new, Collectors.toList()));
    List<BackupFolder> points =
        byCluster.size() > 1 ? byCluster.getOrDefault(own.get(), List.of()) : all;
    Instant time = checkedTime(text, points.isEmpty() ? all : points);
    for (BackupFolder point : points.reversed()) {
      if (point.name().isBefore(time) && counts(point, time)) {
        repository.refuseBrokenLinks(
            link -> link.mayHidePointAfter(point.name()) && link.mayHidePointBefore(time));
        return point;
      }
    }
    List<String> others = new ArrayList<>();
    for (List<BackupFolder> ofCluster : byCluster.values()) {
      // By their ids alone, which have no milliseconds: another cluster may have another key.
      BackupRepository.firstVerified(
              ofCluster.reversed().stream()
                  .filter(each -> each.name().isBefore(time.minus(CUT_MAX)))
                  .toList())
          .ifPresent(
              each ->
                  others.add(
                      "%s of cluster %s".formatted(each.name().id(), each.name().cluster())));
    }
    if (byCluster.size() > 1 && !others.isEmpty()) {
      throw CommandFailedException.usage(
          repository.url() + " has backups of several clusters",
          "Name the last point of the right one in place of the time: "
              + String.join("; ", others)
              + ".");
    }
    throw new CommandFailedException(
        ExitCode.NOT_FOUND,
        "%s has no verified backup from before %s".formatted(repository.url(), time),
        whatThereIs(all));
  }

  private Instant checkedTime(String text, List<BackupFolder> all) throws IOException {
    Optional<Instant> time = parse(text);
    if (time.isEmpty()) {
      throw CommandFailedException.usage("--before takes " + FORM, whatThereIs(all));
    }
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    if (time.get().isAfter(now)) {
      throw CommandFailedException.usage(
          "%s is in the future: it is %s now".formatted(time.get(), now), whatThereIs(all));
    }
    return time.get();
  }

  private boolean counts(BackupFolder point, Instant time) throws IOException {
    try {
      if (!point.isVerifiedOrWarn(err)) {
        return false;
      }
      Manifest manifest = point.readManifest().manifest();
      return !manifest.isSalvage()
          && !Instant.ofEpochMilli(manifest.atMillis()).plus(CUT_MAX).isAfter(time);
    } catch (DamagedBackupException e) {
      throw e.asFailure();
    }
  }

  private String whatThereIs(List<BackupFolder> all) throws IOException {
    Optional<BackupFolder> first = BackupRepository.firstVerified(all);
    Optional<BackupFolder> last = BackupRepository.firstVerified(all.reversed());
    return first.isEmpty() || last.isEmpty()
        ? "%s has no verified backup.".formatted(repository.url())
        : "Its points reach from %s to %s: 'kv backup list --increments' shows them."
            .formatted(first.get().name().time(), last.get().name().time());
  }
}
