package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps the requests that clients send ahead to about half of the processors' time. Their threads
 * never wait for the socket, so others would get no carrier. A yield is not enough: a carrier stays
 * with one queue of the scheduler until that is empty. For the thread of one connection.
 */
final class PipelinePace {

  /** A longer request has probably waited, and left its carrier meanwhile. */
  private static final long SHORT_NANOS = 500_000;

  private static final long SLICE_NANOS = Duration.ofMillis(2).toNanos();
  private static final int RESTS_MAX = 16;
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  private final AtomicInteger resting;
  private long lastNanos = System.nanoTime();
  private long workedNanos;

  /**
   * @param resting counts the connections of a port that rest
   */
  PipelinePace(AtomicInteger resting) {
    this.resting = resting;
  }

  /** A request has ended, and the next one is there already. */
  void beforeNext() {
    long now = System.nanoTime();
    workedNanos += now - lastNanos < SHORT_NANOS ? now - lastNanos : 0;
    lastNanos = now;
    if (workedNanos >= SLICE_NANOS) {
      rest(2 * workedNanos * resting.incrementAndGet() / PROCESSORS);
      resting.decrementAndGet();
      workedNanos = 0;
    }
  }

  /** A thread that wakes late has waited for a carrier, and rests again: so the queue empties. */
  private void rest(long nanos) {
    for (int rests = 0; rests < RESTS_MAX; rests++) {
      long dueNanos = System.nanoTime() + nanos;
      Clock.SYSTEM.sleepNanos(this, nanos);
      if (System.nanoTime() - dueNanos < SLICE_NANOS) {
        return;
      }
    }
  }
}
