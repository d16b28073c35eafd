package dev.kvorum.kvnode.cli.bulk;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time in which lines in doubt may be sent again. Nodes forget a writer after ten minutes, and
 * would then apply a repeat a second time. It reads both clocks, as the monotonic one stands still
 * while the machine is suspended, and the wall clock may be set back. Not thread-safe.
 */
final class RepeatWindow {
  static final Duration LENGTH = Duration.ofMinutes(5);

  private final LongSupplier monotonicNanos;
  private final LongSupplier wallMillis;
  private long beginNanos;
  private long beginMillis;

  RepeatWindow(LongSupplier monotonicNanos, LongSupplier wallMillis) {
    this.monotonicNanos = monotonicNanos;
    this.wallMillis = wallMillis;
  }

  /** Call it before each attempt that repeats no line in doubt. */
  void begin() {
    beginNanos = monotonicNanos.getAsLong();
    beginMillis = wallMillis.getAsLong();
  }

  boolean isOver() {
    return monotonicNanos.getAsLong() - beginNanos > LENGTH.toNanos()
        || wallMillis.getAsLong() - beginMillis > LENGTH.toMillis();
  }
}
