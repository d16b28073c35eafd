package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes the backups beyond {@code --keep} (safety rule B5). It counts only verified backups of
 * the same cluster that have the same keyspaces, or were also made of all keyspaces. It leaves all
 * other backups alone. Increments go with their backup.
 */
record Retention(BackupRepository repository, int keep, PrintStream err) {

  /** After this time no run still writes to a folder. */
  private static final Duration UNFINISHED_KEPT = Duration.ofDays(1);

  /**
   * An unverified or damaged backup goes when it is older than all that are kept: some of its
   * keyspaces may be whole.
   *
   * @param newest was verified just now. It stays, and so do later ones: otherwise two runs at the
   *     same time could delete each other's backup
   */
  void apply(Manifest newest) throws IOException {
    var kept = new Kept(newest);
    int others = 0;
    for (BackupFolder backup : repository.backupsOf(newest.cluster()).reversed()) {
      if (backup.name().id().compareTo(newest.id()) >= 0) {
        continue;
      }
      Optional<Manifest> manifest = backup.readableManifest().filter(each -> isLike(newest, each));
      if (manifest.isPresent()) {
        keepOrDelete(backup, manifest.get(), kept);
      } else {
        others++;
      }
    }
    if (others > 0) {
      err.println(
          "--keep leaves %d other backups alone: of other keyspaces, with another key, salvaged or unreadable"
              .formatted(others));
    }
    Instant abandoned = Instant.ofEpochMilli(newest.atMillis()).minus(UNFINISHED_KEPT);
    for (BackupFolder folder : repository.unfinishedOf(newest.cluster())) {
      if (folder.name().isBefore(abandoned)) {
        delete(folder, "unfinished backup");
      }
    }
    deleteIncrements(newest.cluster(), abandoned);
  }

  /**
   * Deletes those whose backup is gone, and the parts of killed runs. The increments are listed
   * first: otherwise those of a backup that is new meanwhile would go.
   */
  private void deleteIncrements(String cluster, Instant abandoned) throws IOException {
    List<BackupRepository.ListedIncrement> increments = repository.allIncrementsOf(cluster);
    Set<String> backups =
        repository.backupsOf(cluster).stream()
            .map(each -> each.name().id())
            .collect(Collectors.toSet());
    List<String> unmounted = repository.unmountedBackups();
    int deleted = 0;
    for (BackupRepository.ListedIncrement listed : increments.reversed()) {
      BackupFolder increment = listed.folder();
      BackupName name = increment.name();
      boolean isUseless =
          !backups.contains(name.base()) || !listed.isFinished() && name.isBefore(abandoned);
      if (isUseless
          && !unmounted.contains(cluster + "/" + name.base())
          && increment.linkedFile().isEmpty()) {
        increment.delete();
        deleted++;
      }
    }
    if (deleted > 0) {
      err.println("deleted %d increments".formatted(deleted));
    }
  }

  private static boolean isLike(Manifest newest, Manifest other) {
    return !other.isSalvage()
        && (newest.allKeyspaces() && other.allKeyspaces()
            || other.keyspaceNames().equals(newest.keyspaceNames()));
  }

  private void keepOrDelete(BackupFolder backup, Manifest manifest, Kept kept) throws IOException {
    if (kept.count >= keep) {
      List<CutKeyspace> onlyHere = manifest.allKeyspaces() ? kept.lacking(manifest) : List.of();
      if (onlyHere.isEmpty()) {
        delete(backup, "backup");
        return;
      }
      err.println(
          "--keep leaves backup %s: no later backup of all keyspaces has %s"
              .formatted(
                  manifest.id(),
                  onlyHere.stream()
                      .map(each -> "keyspace %s with id %s".formatted(each.name(), each.id()))
                      .collect(Collectors.joining(", "))));
    }
    if (backup.isVerified()) {
      kept.add(manifest);
    }
  }

  private void delete(BackupFolder folder, String what) throws IOException {
    Optional<String> link = folder.linkedFile();
    if (link.isPresent()) {
      err.println(
          "--keep leaves %s %s: %s is a symbolic link"
              .formatted(what, folder.name().id(), link.get()));
      return;
    }
    folder.delete();
    err.println("deleted " + what + " " + folder.name().id());
  }

  /** The verified backups that stay, and the keyspaces that are safe in them. */
  private static final class Kept {
    /** Not names: a keyspace that was replaced, or dropped and made again, had other data. */
    private final Set<String> keyspaceIds = new HashSet<>();

    private int count;

    Kept(Manifest newest) {
      add(newest);
    }

    /** A backup of named keyspaces is no substitute: it is deleted whatever it has. */
    void add(Manifest manifest) {
      count++;
      if (manifest.allKeyspaces()) {
        manifest.keyspaces().forEach(contents -> keyspaceIds.add(contents.keyspace().id()));
      }
    }

    List<CutKeyspace> lacking(Manifest manifest) {
      return manifest.keyspaces().stream()
          .map(Manifest.Contents::keyspace)
          .filter(keyspace -> !keyspaceIds.contains(keyspace.id()))
          .toList();
    }
  }
}
