package dev.kvorum.kvnode.clock;

import java.time.Duration;

/**
 * Monotonic time without the pauses of this process. While a leader's process is suspended, no
 * client can prolong the life of a key. Told the time at every turn of a replica. Thread-safe.
 */
public final class UnpausedTime {

  /** Between two turns less time passes, unless the process was suspended or starved. */
  private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  /** No more is left out of one pause: the rest is an outage, in which keys expire. */
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private long latest;
  private long paused;

  public UnpausedTime(long nowNanos) {
    latest = nowNanos;
  }

  public synchronized long at(long nowNanos) {
    long since = nowNanos - latest;
    if (since > PAUSE_NANOS) {
      paused += Math.min(since, PAUSE_NANOS_MAX);
    }
    if (since > 0) {
      latest = nowNanos;
    }
    return nowNanos - paused;
  }
}
