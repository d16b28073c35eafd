package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.call.Writer;
import java.util.function.LongSupplier;

/**
 * The time in which lines in doubt may be sent again: {@link Writer#REPEAT_TIME_MAX}. It reads both
 * clocks, as the monotonic one stands still while the machine is suspended, and the wall clock may
 * be set back. Not thread-safe.
 */
final class RepeatWindow {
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
    return monotonicNanos.getAsLong() - beginNanos > Writer.REPEAT_TIME_MAX.toNanos()
        || wallMillis.getAsLong() - beginMillis > Writer.REPEAT_TIME_MAX.toMillis();
  }
}
