package dev.kvorum.client.lock;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Tells the holder of a lock how long it may rely on it. It counts from the sending of the last
 * request that was granted. Otherwise an answer that took ten seconds prolongs a lock that somebody
 * else has by then (safety rule A15).
 *
 * <p>One request is under way at a time; any thread may read the timer.
 */
public final class LeaseTimer {

  /** A renewal every fifth of the TTL. */
  private static final int RENEWALS = 5;

  private static final double AT_RISK = 0.6;
  private static final double OVER = 0.8;

  private final long ttlNanos;
  private final LongSupplier nanos;
  private long sentNanos;
  private volatile long renewedNanos;

  /**
   * @param nanos a monotonic clock
   */
  public LeaseTimer(Duration ttl, LongSupplier nanos) {
    ttlNanos = ttl.toNanos();
    this.nanos = nanos;
    renewedNanos = nanos.getAsLong() - ttlNanos;
  }

  /** Call this before a request that takes or renews the lock. */
  public void sending() {
    sentNanos = nanos.getAsLong();
  }

  /** The last request has given the lock its whole TTL. */
  public void granted() {
    renewedNanos = sentNanos;
  }

  /** Whether another may soon hold the lock. */
  public boolean isOver() {
    return nanosToOver() <= 0;
  }

  /** Whether the holder has to end its work now, so that it has time for it. */
  public boolean isAtRisk() {
    return nanosToRisk() <= 0;
  }

  /** Not positive if it {@link #isAtRisk}. */
  public long nanosToRisk() {
    return (long) Math.ceil(AT_RISK * ttlNanos) - ageNanos();
  }

  /** Not positive if it {@link #isOver}. */
  public long nanosToOver() {
    return (long) Math.ceil(OVER * ttlNanos) - ageNanos();
  }

  /** Not positive if a renewal is due. */
  public long nanosToRenewal() {
    return ttlNanos / RENEWALS - ageNanos();
  }

  private long ageNanos() {
    return nanos.getAsLong() - renewedNanos;
  }
}
