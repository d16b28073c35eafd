package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.clock.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The samples of a node's last 15 minutes. They are differences of the histograms in {@link
 * Metrics}, so a request costs nothing more. Thread-safe.
 */
public final class SampleRing {

  public static final int SAMPLES_MAX = 450;
  public static final long STEP_MILLIS = 2000;
  public static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS);

  private static final int SAMPLES_OF_A_MINUTE = 30;

  private final Supplier<LoadSample> totals;
  private final Deque<LoadSample> samples = new ArrayDeque<>();
  private OptionalLong startNanos = OptionalLong.empty();

  /** The totals when the last sample was taken, with the uptime as their length. */
  private LoadSample last = LoadSample.EMPTY;

  SampleRing(Supplier<LoadSample> totals) {
    this.totals = totals;
  }

  /** Takes a sample at each step, until the thread is interrupted. */
  public void run(Clock clock) {
    while (!Thread.currentThread().isInterrupted()) {
      clock.parkNanos(this, take(clock.nanos()));
    }
  }

  /**
   * Takes a sample if a step has ended; the first call begins the first step. Steps that a pause
   * has skipped get no sample. Returns the nanoseconds until the next step ends.
   */
  public synchronized long take(long nowNanos) {
    if (startNanos.isEmpty()) {
      startNanos = OptionalLong.of(nowNanos);
    }
    long nanos = nowNanos - startNanos.getAsLong();
    long number = nanos / STEP_NANOS;
    if (number > last.number()) {
      LoadSample now = totals.get().as(number, uptimeMillis(nowNanos));
      samples.addLast(now.minus(last));
      last = now;
      while (samples.getFirst().number() <= number - SAMPLES_MAX) {
        samples.removeFirst();
      }
    }
    return STEP_NANOS - nanos % STEP_NANOS;
  }

  /** Sample n ends at an uptime of n steps. */
  public synchronized long uptimeMillis(long nowNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos.orElse(nowNanos));
  }

  /** The samples with a higher number, oldest first. */
  public synchronized List<LoadSample> after(long number) {
    return samples.reversed().stream()
        .takeWhile(each -> each.number() > number)
        .toList()
        .reversed();
  }

  public synchronized LoadSample lastMinute() {
    return after(last.number() - SAMPLES_OF_A_MINUTE).stream()
        .reduce(LoadSample.EMPTY, LoadSample::plus);
  }
}
