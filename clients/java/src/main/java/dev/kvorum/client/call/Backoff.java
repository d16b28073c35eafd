package dev.kvorum.client.call;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The pauses between the attempts of one call: random, and growing from 20 ms to 1 s. */
public final class Backoff {
  private static final long FIRST_NANOS = Duration.ofMillis(20).toNanos();
  private static final long LONGEST_NANOS = Duration.ofSeconds(1).toNanos();

  /** An attempt with less time would only turn a refusal into an unknown outcome. */
  private static final long ATTEMPT_NANOS_MIN = Duration.ofMillis(50).toNanos();

  private final long deadlineNanos;
  private long nextNanos = FIRST_NANOS;

  public Backoff(long deadlineNanos) {
    this.deadlineNanos = deadlineNanos;
  }

  /** One without a deadline. */
  public static Backoff endless() {
    return new Backoff(noDeadline());
  }

  /** A time of {@link System#nanoTime} that never comes. */
  static long noDeadline() {
    return System.nanoTime() + Duration.ofDays(36_500).toNanos();
  }

  /** Returns false if no time is left for an attempt, or the thread is interrupted. */
  public boolean pause() {
    return pause(nextPauseNanos());
  }

  /** For a caller that does the waiting itself. */
  public long nextPauseNanos() {
    long nanos = ThreadLocalRandom.current().nextLong(nextNanos / 2, nextNanos);
    nextNanos = Math.min(2 * nextNanos, LONGEST_NANOS);
    return nanos;
  }

  static boolean hasTimeForAttempt(long leftNanos) {
    return leftNanos >= ATTEMPT_NANOS_MIN;
  }

  boolean pause(long nanos) {
    if (!hasTimeForAttempt(deadlineNanos - System.nanoTime() - nanos)) {
      return false;
    }
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return !Thread.currentThread().isInterrupted();
  }
}
