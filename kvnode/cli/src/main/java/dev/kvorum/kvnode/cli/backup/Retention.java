package dev.kvorum.kvnode.cli.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Says what {@code --keep} may delete (safety rule B5). It counts only verified backups of the same
 * cluster that have the same keyspaces, or were also made of all keyspaces, and leaves all others
 * alone. An archived backup doesn't count, as nobody can restore it at once. A backup and its
 * increments stay or go together. Pure, and used once.
 */
final class Retention {
  /** After this time no run still writes to a folder. */
  private static final Duration UNFINISHED_KEPT = Duration.ofDays(1);

  private final Catalog catalog;
  private final Manifest newest;
  private final Optional<Duration> keepDropped;
  private final Consumer<String> say;

  /** By the id of a keyspace, that of the newest verified backup that has it and stays. */
  private final Map<String, String> copies = new HashMap<>();

  /**
   * @param newest was verified just now. It stays, and so do later ones: otherwise two runs at the
   *     same time could delete each other's backup
   * @param keepDropped how much older than the oldest kept backup the last copy of a keyspace may
   *     be. Counting from the newest backup would let one run with a wrong date delete all last
   *     copies
   */
  Retention(
      Catalog catalog, Manifest newest, Optional<Duration> keepDropped, Consumer<String> say) {
    this.keepDropped = keepDropped;
    this.catalog = catalog;
    this.newest = newest;
    this.say = say;
  }

  /** Each list is deleted in its order, so that no point outlasts one that it needs. */
  List<List<BackupName>> beyond(int keep) {
    List<RestorePoint> older =
        catalog
            .index()
            .points(catalog.index().backups(newest.cluster()))
            .filter(each -> each.id().compareTo(newest.id()) < 0)
            .toList();
    List<List<BackupName>> deletions = new ArrayList<>(unfinishedIncrements(older));
    List<String> kept = new ArrayList<>(List.of(newest.id()));
    addCopies(newest);
    int others = 0;
    int archived = 0;
    for (RestorePoint backup : older) {
      boolean hasSameSelection = backup.matches(this::hasSameSelection);
      if (backup.isManifestArchived()) {
        archived++;
      } else if (!hasSameSelection && !backup.sha256().isEmpty()) {
        others++;
      } else if ((hasSameSelection
              ? kept.size() >= keep
              : isLeftOver(backup, older, keep - kept.size()))
          && !isNeeded(backup, kept.getLast())) {
        deletions.add(
            Stream.concat(catalog.increments(backup.name()).stream(), Stream.of(backup.name()))
                .toList());
      } else if (catalog.isArchived(backup.name())) {
        archived++;
      } else if (hasSameSelection && backup.isVerified()) {
        addCopies(backup.manifest());
        if (kept.size() < keep) {
          kept.add(backup.id());
        }
      }
    }
    if (others > 0) {
      say.accept(
          "--keep leaves %d other backups alone: of other keyspaces, with another key, salvaged or unreadable"
              .formatted(others));
    }
    if (archived > 0) {
      say.accept(
          "--keep leaves %d archived backups alone, and doesn't count them; a lifecycle rule can delete them"
              .formatted(archived));
    }
    return deletions;
  }

  private boolean hasSameSelection(Manifest other) {
    return !other.isSalvage()
        && (newest.allKeyspaces() && other.allKeyspaces()
            || other.keyspaceNames().equals(newest.keyspaceNames()));
  }

  private void addCopies(Manifest stays) {
    stays.keyspaces().forEach(each -> copies.putIfAbsent(each.keyspace().id(), stays.id()));
  }

  /** Without a manifest a folder may be of any choice of keyspaces. */
  private boolean isLeftOver(RestorePoint backup, List<RestorePoint> all, int stillToKeep) {
    if (!backup.exists() && catalog.increments(backup.name()).isEmpty()) {
      return backup.name().isBefore(abandonedAt(newest.id()))
          && catalog.index().hasFiles(backup.name());
    }
    return stillToKeep == 0 && newest.allKeyspaces()
        || all.stream().noneMatch(each -> each.id().compareTo(backup.id()) < 0 && each.exists());
  }

  private boolean isNeeded(RestorePoint backup, String oldestKept) {
    Optional<String> why = whyNeeded(backup, oldestKept);
    why.ifPresent(text -> say.accept("--keep leaves backup %s: %s".formatted(backup.id(), text)));
    return why.isPresent();
  }

  private Optional<String> whyNeeded(RestorePoint backup, String oldestKept) {
    List<BackupName> increments = catalog.increments(backup.name()); // first, to see their links
    for (BrokenLink link : catalog.index().brokenLinks()) {
      if (link.path().contains(backup.id())) {
        return Optional.of(link.describe());
      }
    }
    if (!increments.isEmpty() && increments.getFirst().id().compareTo(oldestKept) > 0) {
      return Optional.of(
          "its %s is newer than backup %s".formatted(increments.getFirst().describe(), oldestKept));
    }
    Stream<String> inIncrements =
        catalog.points(increments).flatMap(each -> lastCopyIn(each, backup, oldestKept).stream());
    return lastCopyIn(backup, backup, oldestKept).or(inIncrements::findFirst);
  }

  /** Also in a damaged point, where some keyspaces may be whole. Changes alone are no copy. */
  private Optional<String> lastCopyIn(RestorePoint point, RestorePoint backup, String oldestKept) {
    if (point.isManifestArchived()) {
      return Optional.of("its %s is archived".formatted(point.name().describe()));
    }
    if (point.readable().isEmpty()) {
      return point.problem().filter(_ -> point.needsAnotherKey()).map(Exception::getMessage);
    }
    if (keepDropped
        .filter(time -> point.name().isBefore(BackupName.time(oldestKept).minus(time)))
        .isPresent()) {
      return Optional.empty();
    }
    return point.manifest().keyspaces().stream()
        .filter(each -> each.chain().isWhole() || backup.readable().isPresent())
        .map(Manifest.Contents::keyspace)
        .filter(each -> copies.getOrDefault(each.id(), "").compareTo(point.id()) < 0)
        .map(
            each ->
                "no later backup has keyspace %s with id %s".formatted(each.name(), each.id())
                    + (point.name().isIncrement()
                        ? ", which is in %s of %s"
                            .formatted(point.name().describe(), point.name().incrementsFolder())
                        : ""))
        .findFirst();
  }

  /** Lists only the time since the last run, which has deleted the older ones. */
  private List<List<BackupName>> unfinishedIncrements(List<RestorePoint> older) {
    String from =
        older.stream()
            .filter(each -> each.matches(this::hasSameSelection))
            .findFirst()
            .map(each -> BackupName.moment(abandonedAt(each.id())))
            .orElse("");
    return catalog
        .unfinishedIncrements(newest.cluster(), from, BackupName.moment(abandonedAt(newest.id())))
        .stream()
        .map(List::of)
        .toList();
  }

  private static Instant abandonedAt(String id) {
    return BackupName.time(id).minus(UNFINISHED_KEPT);
  }
}
