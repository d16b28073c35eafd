package dev.kvorum.kvnode.admission;

import java.time.Duration;

/**
 * Finds how many writes a shard may have under way without a standing queue. As in CoDel (RFC
 * 8289), there is one if even the fastest write of an interval was slow. So single writes that wait
 * for a lock don't count. Not thread-safe.
 */
final class QueueLimit {

  static final int NONE = 4096;
  static final int MIN = 2;

  private static final long TARGET_NANOS_MIN = Duration.ofMillis(50).toNanos();
  private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  /** A write is slow if it takes so many times as long as without a queue. */
  private static final int SLOW_FACTOR = 4;

  private int limit = NONE;
  private long intervalStartNanos;
  private long fastestNanos = Long.MAX_VALUE;

  /** Measured anew at the lowest limit. Otherwise a slow disk or a distant zone keeps it there. */
  private long withoutQueueNanos;

  QueueLimit(long nowNanos) {
    intervalStartNanos = nowNanos;
  }

  /** Takes the times of a write, and returns the limit. */
  int afterWrite(long beganNanos, long nowNanos, int underWay) {
    if (limit == NONE || beganNanos - intervalStartNanos >= 0) { // earlier ones had another limit
      fastestNanos = Math.min(fastestNanos, nowNanos - beganNanos);
      if (nowNanos - intervalStartNanos >= INTERVAL_NANOS) {
        adjust(underWay);
        intervalStartNanos = nowNanos;
        fastestNanos = Long.MAX_VALUE;
      }
    }
    return limit;
  }

  private void adjust(int underWay) {
    withoutQueueNanos = limit == MIN ? fastestNanos : Math.min(withoutQueueNanos, fastestNanos);
    long targetNanos = Math.max(TARGET_NANOS_MIN, SLOW_FACTOR * withoutQueueNanos);
    if (fastestNanos > targetNanos && underWay > MIN) {
      limit = Math.clamp(Math.min(limit, underWay) * targetNanos / fastestNanos, MIN, limit);
    } else {
      limit = Math.min(NONE, fastestNanos < targetNanos / 2 ? 2 * limit : limit + 1 + limit / 8);
    }
  }
}
