package dev.kvorum.client;

import java.time.Duration;

/**
 * Limits a batch to little more than what nodes have served at the first attempt in the last
 * second. It has no clock, and is not thread-safe.
 *
 * <p>A node accepts a batch of any size while some of the user's rate limit is left, and then
 * refuses requests until the excess is paid off. At 10 requests a second, a batch of 256 lines
 * would make all calls of the next 15 s fail, although each would have passed alone. Without a rate
 * limit the budget doubles with each batch.
 */
final class BatchBudget {
  /** Even at one request a second, the excess is paid off within the default timeout. */
  private static final int UNITS_MIN = 8;

  /** A user may have a limit of bytes, too. */
  private static final int BYTES_PER_UNIT = 8 << 10;

  private static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  /** A call ends with the whole answer, so small values would wait behind hundreds of megabytes. */
  private static final int ANSWER_BYTES_MAX = 4 << 20;

  /** About so many of the latest reads make up the mean size of a value. */
  private static final int READS_OF_MEAN = 16;

  private int meanValueBytes;
  private long period;
  private long unitsOfPeriod;
  private long unitsOfPeriodBefore;

  /** A small call is one unit. */
  static int unitsOf(QueuedCall call) {
    return 1 + call.bytes / BYTES_PER_UNIT;
  }

  void addServed(QueuedCall call, long nowNanos) {
    advanceTo(nowNanos);
    unitsOfPeriod += unitsOf(call);
  }

  void addReadValue(int bytes) {
    meanValueBytes += (bytes - meanValueBytes) / READS_OF_MEAN;
  }

  /** A batch of reads is also limited by its answer, with values as large as the latest ones. */
  long unitsFor(Lane.Id lane, long nowNanos) {
    advanceTo(nowNanos);
    long units = UNITS_MIN + unitsOfPeriod + unitsOfPeriodBefore;
    return lane.hasWrites() ? units : Math.min(units, ANSWER_BYTES_MAX / (1 + meanValueBytes));
  }

  private void advanceTo(long nowNanos) {
    long present = Math.floorDiv(nowNanos, PERIOD_NANOS);
    if (present != period) {
      unitsOfPeriodBefore = present == period + 1 ? unitsOfPeriod : 0;
      unitsOfPeriod = 0;
      period = present;
    }
  }
}
