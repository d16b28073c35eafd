package dev.kvorum.kvnode.watch;

import java.time.Duration;

/**
 * Chooses the pause between two pages of a keyspace's changes. While changes and their receivers
 * are few, there is none. Under load the pause lets pages grow, so that each write to a client and
 * each request to a shard serves many changes. Any thread.
 */
final class PagePace {

  /** Each change and each watch that gets a page uses up so much of the time without pauses. */
  private static final long UNIT_NANOS = Duration.ofMillis(1).toNanos();

  /** So much unused time is saved up for a burst. */
  private static final long SAVED_NANOS_MAX = Duration.ofMillis(100).toNanos();

  private final long pauseNanosMax;
  private long usedUntilNanos;

  PagePace(long pauseNanosMax, long nowNanos) {
    this.pauseNanosMax = pauseNanosMax;
    usedUntilNanos = nowNanos - SAVED_NANOS_MAX;
  }

  /** Returns the least time from the request for this page to the next request. */
  synchronized long pauseNanosAfter(int changes, int receivers, long nowNanos) {
    long cost = UNIT_NANOS * Math.max(1, changes + receivers);
    long debt = Math.max(-SAVED_NANOS_MAX, usedUntilNanos - nowNanos) + cost;
    usedUntilNanos = nowNanos + Math.min(debt, pauseNanosMax + SAVED_NANOS_MAX);
    return debt > 0 ? pauseNanosMax : 0;
  }
}
