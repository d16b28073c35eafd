package dev.kvorum.kvnode.cpu;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lets other threads run first, so that their work joins this thread's next batch. It does so only
 * after large batches: for a single caller there is nothing to join, and a yield is one more thread
 * switch. It also stops while yields are slow: then threads that never wait have the processors,
 * such as the compilers of a starting JVM, and each yield costs a request one of their time slices.
 * Used by one thread.
 */
public final class AdaptiveYield {

  /** Yields pause above this average. The threads of busy nodes keep it below most of the time. */
  static final long SLOW_NANOS = Duration.ofMillis(3).toNanos();

  static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  /** A single long yield, as during a garbage collection, counts for no more than this. */
  private static final long SAMPLE_NANOS_MAX = Duration.ofMillis(8).toNanos();

  private static final int SAMPLES = 8;

  /** The requests of a single caller and some heartbeats make no batch of this size. */
  static final int LARGE_BATCH = 4;

  static final int YIELDS_AFTER_A_LARGE_BATCH = 32;

  private final LongSupplier clock;
  private final Runnable yielding;
  private int yieldsLeft;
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

  /** The thread has had so many messages, appends or requests at once. */
  public void noteBatch(int size) {
    if (size >= LARGE_BATCH) {
      yieldsLeft = YIELDS_AFTER_A_LARGE_BATCH;
    }
  }

  public void run() {
    if (yieldsLeft == 0) {
      return;
    }
    yieldsLeft--;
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
