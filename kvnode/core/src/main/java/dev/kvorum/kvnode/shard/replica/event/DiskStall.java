package dev.kvorum.kvnode.shard.replica.event;

/**
 * Limits the warnings about one slow disk, for which all shards of a node wait together: one when a
 * wait reaches a second, and another each time it has doubled. Thread-safe.
 */
final class DiskStall {

  static final long SLOW_NANOS = 1_000_000_000;

  /** Without a long wait for this time, the stall is over. */
  private static final long OVER_NANOS = SLOW_NANOS / 2;

  private long nextWarningNanos = SLOW_NANOS;
  private long seenAt;

  /** Whether to warn of a wait that has lasted so long. Called at every tick of the wait. */
  synchronized boolean isDue(long waitNanos, long nowNanos) {
    if (waitNanos < SLOW_NANOS) {
      return false;
    }
    if (nowNanos - seenAt > OVER_NANOS) {
      nextWarningNanos = SLOW_NANOS;
    }
    seenAt = nowNanos;
    if (waitNanos < nextWarningNanos) {
      return false;
    }
    nextWarningNanos = 2 * waitNanos;
    return true;
  }
}
