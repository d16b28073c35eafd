package dev.kvorum.kvnode.admission;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Measures how long a thread of a request has to wait for a processor. */
final class SchedulerDelay {
  private static final long PERIOD_NANOS = Duration.ofMillis(100).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  private SchedulerDelay() {}

  /** The average of the next tenth of a second. For a platform thread, which needs no carrier. */
  static long measureNanos() throws InterruptedException {
    long began = System.nanoTime();
    int probes = 0;
    do {
      TimeUnit.NANOSECONDS.sleep(PAUSE_NANOS);
      Thread.startVirtualThread(() -> {}).join(Duration.ofNanos(PERIOD_NANOS));
      probes++;
    } while (System.nanoTime() - began < PERIOD_NANOS);
    return (System.nanoTime() - began) / probes - PAUSE_NANOS;
  }
}
