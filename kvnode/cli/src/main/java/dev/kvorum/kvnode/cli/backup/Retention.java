package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Deletes the backups beyond {@code --keep} (safety rule B5). It counts only verified backups of
 * the same cluster and the same keyspaces, and leaves all other backups alone.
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
    List<BackupFolder> backups = repository.backupsOf(newest.cluster());
    int verified = 1;
    int others = 0;
    for (BackupFolder backup : backups.reversed()) {
      if (backup.name().id().compareTo(newest.id()) >= 0) {
        continue;
      }
      if (!isLike(newest, backup)) {
        others++;
      } else if (verified >= keep) {
        delete(backup, "backup");
      } else if (backup.isVerified()) {
        verified++;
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
  }

  private static boolean isLike(Manifest newest, BackupFolder backup) throws IOException {
    return backup
        .readableManifest()
        .filter(other -> !other.isSalvage() && other.keyspaceNames().equals(newest.keyspaceNames()))
        .isPresent();
  }

  private void delete(BackupFolder folder, String what) throws IOException {
    folder.delete();
    err.println("deleted " + what + " " + folder.name().id());
  }
}
