package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.text.ProgressText;
import dev.kvorum.kvnode.text.TimeLeft;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Tells every few seconds how far a long step is. Thread-safe. */
public final class RowProgress {

  private static final long EVERY_NANOS = Duration.ofSeconds(5).toNanos();

  private static final Duration RATE_WINDOW = Duration.ofMinutes(1);

  private final PrintStream err;
  private final String step;
  private final LongSupplier clock;

  private Supplier<Optional<String>> figures = Optional::empty;
  private long rows;
  private long toldAtNanos;

  /**
   * @param step such as {@code default: read back}
   */
  public RowProgress(PrintStream err, String step) {
    this(err, step, System::nanoTime);
  }

  RowProgress(PrintStream err, String step, LongSupplier clock) {
    this.err = err;
    this.step = step;
    this.clock = clock;
    toldAtNanos = clock.getAsLong();
  }

  /** For a command that is silent unless a person watches it. */
  public static RowProgress shownIf(boolean isWatched, PrintStream err, String step) {
    return new RowProgress(
        isWatched ? err : new PrintStream(OutputStream.nullOutputStream()), step);
  }

  /** Such as {@code 1,200 rows}. */
  public static String count(long rows) {
    return rows == 1 ? "1 row" : String.format(Locale.ROOT, "%,d rows", rows);
  }

  /** Also tells what these say. */
  public synchronized RowProgress with(Supplier<Optional<String>> told) {
    figures = told;
    return this;
  }

  /** Also tells the bytes and the time left, by the part of some rows that is done. */
  public RowProgress outOf(long allRows, long allBytes) {
    return withBytes(done -> ByteProgress.ofShare(done, allRows, allBytes));
  }

  public RowProgress withBytes(LongFunction<ByteProgress> afterRows) {
    var timeLeft = new TimeLeft(RATE_WINDOW);
    var _ = timeLeft.millis(0, afterRows.apply(0).leftBytes(), clock.getAsLong());
    return with(
        () -> {
          ByteProgress bytes = afterRows.apply(rows());
          long millis = timeLeft.millis(bytes.doneBytes(), bytes.leftBytes(), clock.getAsLong());
          return Optional.of(ProgressText.of(bytes.doneBytes(), bytes.leftBytes(), millis))
              .filter(_ -> rows() > 0);
        });
  }

  public synchronized void add(long more) {
    rows += more;
    if (clock.getAsLong() - toldAtNanos >= EVERY_NANOS) {
      err.println(step + " " + count(rows) + figures.get().map(text -> ": " + text).orElse(""));
      toldAtNanos = clock.getAsLong(); // the figures may have taken long
    }
  }

  public synchronized long rows() {
    return rows;
  }
}
