package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.text.ProgressText;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Tells every few seconds how far a long step is. Thread-safe. */
final class RowProgress {

  private static final long EVERY_NANOS = Duration.ofSeconds(5).toNanos();

  /** The time left follows the rate over so many lines. */
  private static final int SAMPLES_MAX = 12;

  private record Sample(long rows, long atNanos) {}

  private final PrintStream err;
  private final String step;
  private final LongSupplier clock;

  /** One for each of the last lines, oldest first. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private Supplier<Optional<String>> figures = Optional::empty;
  private long rows;

  /**
   * @param step such as {@code default: read back}
   */
  RowProgress(PrintStream err, String step) {
    this(err, step, System::nanoTime);
  }

  RowProgress(PrintStream err, String step, LongSupplier clock) {
    this.err = err;
    this.step = step;
    this.clock = clock;
    samples.add(new Sample(0, clock.getAsLong()));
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
          return Optional.of(
                  ProgressText.of(
                      (long) (part * allBytes),
                      (long) ((1 - part) * allBytes),
                      millisUntil(allRows)))
              .filter(_ -> part > 0);
        });
  }

  /** 0 if it is unknown. */
  private synchronized long millisUntil(long allRows) {
    Sample since = samples.getFirst();
    long millis = TimeUnit.NANOSECONDS.toMillis(clock.getAsLong() - since.atNanos());
    return rows == since.rows() ? 0 : Math.max(0, allRows - rows) * millis / (rows - since.rows());
  }

  synchronized void add(long more) {
    rows += more;
    if (clock.getAsLong() - samples.getLast().atNanos() >= EVERY_NANOS) {
      err.println(
          step
              + " "
              + BackupSummary.rows(rows)
              + figures.get().map(text -> ": " + text).orElse(""));
      samples.add(new Sample(rows, clock.getAsLong())); // the figures may have taken long
      if (samples.size() > SAMPLES_MAX) {
        samples.removeFirst();
      }
    }
  }

  synchronized long rows() {
    return rows;
  }
}
