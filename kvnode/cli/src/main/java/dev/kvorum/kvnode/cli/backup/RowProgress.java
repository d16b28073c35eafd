package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.text.ProgressText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Tells every few seconds how far a long step is. Thread-safe. */
final class RowProgress {

  private static final long EVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private final PrintStream err;
  private final String step;
  private final long begunNanos = System.nanoTime();
  private Supplier<Optional<String>> figures = Optional::empty;
  private long toldNanos = begunNanos;
  private long rows;

  /**
   * @param step such as {@code default: read back}
   */
  RowProgress(PrintStream err, String step) {
    this.err = err;
    this.step = step;
  }

  /** Also tells what these say. */
  synchronized RowProgress with(Supplier<Optional<String>> told) {
    figures = told;
    return this;
  }

  /** Also tells the bytes and the time left, by the part of some rows that is done. */
  RowProgress outOf(long allRows, long allBytes) {
    return with(
        () -> {
          double part = Math.min(1, (double) rows() / allRows);
          long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
          return Optional.of(
                  ProgressText.of(
                      (long) (part * allBytes),
                      (long) ((1 - part) * allBytes),
                      (long) (millis * (1 - part) / part)))
              .filter(_ -> part > 0);
        });
  }

  synchronized void add(long more) {
    rows += more;
    if (System.nanoTime() - toldNanos >= EVERY_NANOS) {
      err.println(
          step
              + " "
              + BackupSummary.rows(rows)
              + figures.get().map(text -> ": " + text).orElse(""));
      toldNanos = System.nanoTime(); // the figures may have taken long
    }
  }

  synchronized long rows() {
    return rows;
  }
}
