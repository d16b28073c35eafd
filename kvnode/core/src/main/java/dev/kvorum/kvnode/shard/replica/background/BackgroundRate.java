package dev.kvorum.kvnode.shard.replica.background;

import java.util.OptionalLong;

/**
 * How long a thread rests after a step of a snapshot, a split or a merge. With a rate, the steps of
 * all threads together stay below it. Without one, a thread rests for as long as the step took: it
 * takes half of a processor at most, and less of one that clients keep busy. Thread-safe.
 */
public final class BackgroundRate {

  /** One step that has waited for a disk is no reason to stop for long. */
  private static final long REST_NANOS_MAX = 500_000_000;

  private final OptionalLong bytesPerSecond;

  /** When the bytes of all steps so far are within the rate. */
  private long dueAtNanos;

  public BackgroundRate(OptionalLong bytesPerSecond, long nowNanos) {
    this.bytesPerSecond = bytesPerSecond;
    dueAtNanos = nowNanos;
  }

  /** The rest after a step that ends now. */
  public synchronized long restNanos(long bytes, long workNanos, long nowNanos) {
    if (bytesPerSecond.isEmpty()) {
      return Math.min(workNanos, REST_NANOS_MAX);
    }
    long begunAt = nowNanos - workNanos;
    long from = dueAtNanos - begunAt > 0 ? dueAtNanos : begunAt;
    dueAtNanos = from + (long) (1e9 * bytes / bytesPerSecond.getAsLong());
    return Math.max(0, dueAtNanos - nowNanos);
  }
}
