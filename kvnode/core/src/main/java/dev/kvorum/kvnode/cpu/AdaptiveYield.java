package dev.kvorum.kvnode.cpu;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lets other threads run first, so that their work joins this thread's next batch. It stops doing
 * so while yields are slow: then threads that never wait have the processors, such as the compilers
 * of a starting JVM, and each yield costs a request one of their time slices. Used by one thread.
 */
public final class AdaptiveYield {

  /** Yields pause above this average. The threads of busy nodes keep it below most of the time. */
  static final long SLOW_NANOS = Duration.ofMillis(3).toNanos();

  static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  /** A single long yield, as during a garbage collection, counts for no more than this. */
  private static final long SAMPLE_NANOS_MAX = Duration.ofMillis(8).toNanos();

  private static final int SAMPLES = 8;

  private final LongSupplier clock;
  private final Runnable yielding;
  private long averageNanos;
  private long pausedUntilNanos;

  public AdaptiveYield() {
    this(System::nanoTime, Thread::yield);
  }

  AdaptiveYield(LongSupplier clock, Runnable yielding) {
    this.clock = clock;
    this.yielding = yielding;
    pausedUntilNanos = clock.getAsLong();
  }

  public void run() {
    long began = clock.getAsLong();
    if (began - pausedUntilNanos < 0) {
      return;
    }
    yielding.run();
    long ended = clock.getAsLong();
    long took = Math.min(ended - began, SAMPLE_NANOS_MAX);
    averageNanos += (took - averageNanos) / SAMPLES;
    if (averageNanos > SLOW_NANOS) {
      pausedUntilNanos = ended + PAUSE_NANOS;
    }
  }
}
