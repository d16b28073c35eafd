package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A backup whose parts are being written. After a signal such as Ctrl-C, it keeps the process alive
 * until the writing thread has stopped and deleted them.
 */
final class UnfinishedBackup implements AutoCloseable {

  /** A target that hangs must not keep the process from ending. */
  private static final Duration DELETION_MAX = Duration.ofSeconds(20);

  private final BackupFolder folder;
  private final PrintStream err;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final StopAtSignal atSignal;

  UnfinishedBackup(BackupFolder folder, PrintStream err) {
    this.folder = folder;
    this.err = err;
    atSignal = new StopAtSignal(this::awaitClose);
  }

  void throwIfInterrupted() throws InterruptedIOException {
    if (atSignal.isSignalled()) {
      throw new InterruptedIOException("the backup was interrupted");
    }
  }

  /** Nothing may write to the backup any more. */
  void delete() {
    if (atSignal.isSignalled()) {
      err.println("interrupted: deleting the unfinished backup " + folder.name().id());
    }
    try {
      folder.delete(folder::ownFiles);
    } catch (IOException e) {
      reportThatItStays(BackupFailures.describe(e));
    }
  }

  private void awaitClose() {
    try {
      if (!closed.await(DELETION_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        reportThatItStays("its target or the cluster is too slow");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void reportThatItStays(String reason) {
    err.println(
        "the unfinished backup %s stays until --keep deletes it: %s"
            .formatted(folder.name().id(), reason));
  }

  @Override
  public void close() {
    closed.countDown();
    atSignal.close();
  }
}
