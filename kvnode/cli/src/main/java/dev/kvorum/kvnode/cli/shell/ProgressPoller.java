package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.kvnode.text.ProgressText;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Waits for the end of a change in the cluster, and prints its progress. */
public final class ProgressPoller {
  private static final long FIGURES_NANOS = Duration.ofSeconds(5).toNanos();

  private final PrintStream err;
  private final Duration interval;
  private String printed = "";
  private long printedNanos;
  private long sinceNanos = System.nanoTime();

  public ProgressPoller(PrintStream err, Duration interval) {
    this.err = err;
    this.interval = interval;
  }

  public static ProgressPoller silent(Duration interval) {
    return new ProgressPoller(new PrintStream(OutputStream.nullOutputStream()), interval);
  }

  /** Repeats a step until it has a result. The step may also end the wait by an exception. */
  public <T> T until(Function<ProgressPoller, Optional<T>> step) {
    Optional<T> result = step.apply(this);
    while (result.isEmpty()) {
      pause();
      result = step.apply(this);
    }
    return result.get();
  }

  public void pause() {
    LockSupport.parkNanos(interval.toNanos());
  }

  /**
   * Prints the lines unless they were the last ones, and returns whether they are new. The figures
   * of a copy change all the time, and are printed only every few seconds.
   */
  public boolean print(String lines) {
    boolean isNew = !lines.equals(printed);
    boolean isSameCopy = withoutFigures(lines).equals(withoutFigures(printed));
    if (isNew && (!isSameCopy || System.nanoTime() - printedNanos >= FIGURES_NANOS)) {
      err.print(lines);
      printed = lines;
      printedNanos = System.nanoTime();
    }
    return isNew;
  }

  private static String withoutFigures(String lines) {
    return ProgressText.PATTERN.matcher(lines).replaceAll("");
  }

  /** Counts from the start, or from {@link #restartClock}. */
  public boolean hasWaited(Duration time) {
    return System.nanoTime() - sinceNanos >= time.toNanos();
  }

  public void restartClock() {
    sinceNanos = System.nanoTime();
  }
}
