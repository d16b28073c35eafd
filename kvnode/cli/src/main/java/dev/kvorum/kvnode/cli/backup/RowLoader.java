package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Loads all rows of a source into a keyspace that is being restored, and compares the sum of its
 * shards with that of the rows.
 *
 * @param recorder of a recorded restore
 */
record RowLoader(BackupClient admin, Optional<RestoreRecorder> recorder, PrintStream err) {
  private static final int SUM_ATTEMPTS = 10;
  private static final Duration SUM_PAUSE = Duration.ofSeconds(3);

  /**
   * Returns the number of rows.
   *
   * @param id of the keyspace, whose shards are founded
   * @param whenLoaded runs when all rows are checked, while the lease of a copy is still renewed
   */
  long load(RestoreSource source, String id, int shards, Runnable whenLoaded)
      throws IOException, DamagedBackupException {
    Optional<RestoreLease> lease =
        source.isLive() ? Optional.of(new RestoreLease(admin, id, err)) : Optional.empty();
    try {
      RowChecksum loaded = send(source, id, shards);
      checkSum(source, id, loaded);
      whenLoaded.run();
      return loaded.rows();
    } finally {
      lease.ifPresent(RestoreLease::close);
    }
  }

  private RowChecksum send(RestoreSource source, String id, int shards)
      throws IOException, DamagedBackupException {
    try (var sender = new RowSender(admin, id, shards, source.progress())) {
      read(
          source,
          "loaded",
          err,
          rows -> {
            sender.add(rows);
            recorder.ifPresent(record -> record.loaded(id, sender.committedRows()));
          });
      return sender.finish();
    }
  }

  static void read(RestoreSource source, String step, PrintStream err, BackupReader.RowSink sink)
      throws IOException, DamagedBackupException {
    RowProgress progress = new RowProgress(err, step).withBytes(source.progress());
    source.read(
        rows -> {
          sink.accept(rows);
          progress.add(rows.size());
        });
  }

  private void checkSum(RestoreSource source, String id, RowChecksum loaded) throws IOException {
    String original = source.isLive() ? "the source" : "the backup";
    err.println("comparing the sum of its shards with that of " + original);
    RowChecksum found = sum(source, id);
    if (!found.equals(loaded)) {
      throw BackupFailures.failed(
          "the new keyspace has %s, and %s %s".formatted(found, original, loaded),
          "Keep %s, and try again.".formatted(original));
    }
  }

  /** A node that restarts loses its views. That must not cost the rows that are loaded. */
  private RowChecksum sum(RestoreSource source, String id) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try (ClusterCut cut = ClusterCut.make(admin, List.of(id), Optional.of(Long.MAX_VALUE), err)) {
        return cut.sum(new RowProgress(err, "compared").withBytes(source.progress()));
      } catch (CommandFailedException e) {
        if (attempt == SUM_ATTEMPTS || e.exitCode() == ExitCode.NOT_FOUND) {
          throw e;
        }
        err.println("comparing again: " + e.getMessage());
        LockSupport.parkNanos(SUM_PAUSE.toNanos());
      }
    }
  }
}
