package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.RateLimitRetry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** The state that the threads of an import share: its progress, and whether it ends early. */
final class ImportState {

  private final ImportCheckpoint checkpoint;
  private final AtomicLong written = new AtomicLong();
  private final Map<Object, String> waitsFor = new ConcurrentHashMap<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
  private volatile boolean isInDoubt;

  /**
   * @param firstLine that is to be written
   */
  ImportState(long firstLine) {
    checkpoint = new ImportCheckpoint(firstLine);
  }

  ImportCheckpoint checkpoint() {
    return checkpoint;
  }

  void addWritten(long lines) {
    written.addAndGet(lines);
  }

  long written() {
    return written.get();
  }

  /** A node refuses a line of this sender for now, so it is sent again. */
  void waitsFor(Object sender, String reason) {
    waitsFor.put(sender, reason);
  }

  void goesOn(Object sender) {
    waitsFor.remove(sender);
  }

  /** Why a sender waits, if one does. */
  Optional<String> waitsFor() {
    return waitsFor.values().stream().findFirst();
  }

  /** Ends the import; requests that are under way are still answered. */
  void stop() {
    stopped.countDown();
  }

  /** The first failure is the one to report: others may follow from it. */
  void fail(RuntimeException why) {
    failure.compareAndSet(null, why);
    stop();
  }

  /** A sender has ended with lines that may be written or not. */
  void leaveInDoubt() {
    isInDoubt = true;
  }

  /**
   * Throws the failure, if there is one. A refusal says nothing about a request whose answer was
   * lost, on the same connection or on another.
   *
   * @param progress ends the advice
   */
  void throwIfFailed(String progress) {
    RuntimeException first = failure.get();
    if (first instanceof CommandFailedException known) {
      boolean addsDoubt = isInDoubt && known.exitCode() != ExitCode.UNKNOWN;
      String advice = known.advice() + (addsDoubt ? "\n" + BatchConnection.MAY_BE_WRITTEN : "");
      // USAGE would promise that nothing was written.
      ExitCode code = known.exitCode() == ExitCode.USAGE ? ExitCode.FAILED : known.exitCode();
      throw new CommandFailedException(
          addsDoubt ? ExitCode.UNKNOWN : code,
          known.getMessage(),
          (advice + "\n" + progress).strip());
    }
    if (first != null) {
      throw first; // a bug, which is reported as one
    }
  }

  boolean isStopped() {
    return stopped.getCount() == 0;
  }

  void pauseForRateLimit() {
    pause(RateLimitRetry.pause());
  }

  /** Returns early where the import ends. */
  void pause(Duration time) {
    try {
      stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts the threads of an import", e);
    }
  }

  /** Returns after the time, whatever happens. */
  static void waitFor(Duration time) {
    long endNanos = System.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
