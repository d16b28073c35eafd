package dev.kvorum.kvnode.text;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Estimates the time that some work still needs, from its last rate. Not thread-safe. */
public final class TimeLeft {

  private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

  private record Sample(long done, long atNanos) {}

  private final long windowNanos;
  private final Deque<Sample> samples = new ArrayDeque<>();

  /**
   * @param window the time over which the rate is taken
   */
  public TimeLeft(Duration window) {
    windowNanos = window.toNanos();
  }

  /** Notes how much is done, and returns the time for the rest; 0 if it is unknown. */
  public long millis(long done, long left, long nowNanos) {
    samples.removeIf(sample -> nowNanos - sample.atNanos() > windowNanos);
    if (samples.isEmpty() || nowNanos - samples.getLast().atNanos() >= SAMPLE_NANOS) {
      samples.addLast(new Sample(done, nowNanos));
    }
    long gained = done - samples.getFirst().done();
    long nanos = nowNanos - samples.getFirst().atNanos();
    return gained <= 0 || nanos < SAMPLE_NANOS
        ? 0
        : (long) ((double) left / gained * TimeUnit.NANOSECONDS.toMillis(nanos));
  }
}
