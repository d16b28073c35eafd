package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.meta.shards.ShardSettings;
import java.time.Duration;

/**
 * A leader's stamps for its entries: the only time that the state machine knows (safety rule 24).
 * Stamps never decrease. They advance with the time that the process has run. Where they approach
 * the date, they do so by a tenth of that time at most. Otherwise one clock that is a year ahead
 * expires everything.
 *
 * <p>Only the first stamp of a shard is taken from the wall clock directly. A leader that has
 * applied no stamp can't know whether it is the first: the log may hold entries that it has yet to
 * apply. So it marks its stamp as a first one by a minus sign, and {@link #after} accepts it only
 * if it is. Otherwise a node restarts with an empty engine and its clock ten hours ahead, becomes
 * leader, takes a write before it has replayed its log, and all idempotency keys expire.
 */
public final class StampClock {

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long MICROS_PER_MILLI = 1_000;

  /** The time without a leader that is left out at most. */
  public static final Duration LEADERLESS_MAX = Duration.ofSeconds(10);

  private static final int CORRECTION_PART = 10;

  /** The last stamp, with the part of a millisecond that the stamp leaves out. */
  private long lastStampMicros;

  private long lastNanos;

  private long appliedMillis;
  private long appliedNanos;

  private boolean stopped;
  private boolean approachesDate = true;
  private long openedAbove;

  /** An entry with this stamp was applied, from any leader. */
  public void observe(long stampMillis, long nowNanos) {
    if (stampMillis > appliedMillis) {
      appliedMillis = stampMillis;
      appliedNanos = nowNanos;
    }
    if (stampMillis > lastStampMicros / MICROS_PER_MILLI) {
      goOnFromApplied();
    }
  }

  /**
   * The shard's time goes on from this stamp now, even if this clock was ahead of it: an entry may
   * just have given a key its life from this stamp (safety rule A9).
   */
  public void goOnFrom(long stampMillis, long nowNanos) {
    appliedMillis = stampMillis;
    appliedNanos = nowNanos;
    goOnFromApplied();
  }

  /** The state machine's time after an entry, from its time before and the entry's stamp. */
  public static long after(long appliedMillis, long stamp) {
    boolean isFirst = stamp < 0;
    if (isFirst) {
      return appliedMillis == 0 ? -stamp : appliedMillis;
    }
    return Math.max(appliedMillis, stamp);
  }

  /**
   * The shard has a new leader, here or elsewhere. The time goes on from the last stamp that was
   * applied: the stamps that this replica would have given since may be ahead of the shard's time.
   *
   * @param leaderlessNanos for how long the shard had no leader. That time is left out, since
   *     nobody could prolong the life of a key
   * @param nowNanos as in {@link #observe}
   */
  public void beginTerm(long leaderlessNanos, long nowNanos) {
    long leftOut = Math.clamp(leaderlessNanos, 0, LEADERLESS_MAX.toNanos());
    goOnFrom(appliedMillis, Math.min(nowNanos, appliedNanos + leftOut));
  }

  /**
   * The shard has these settings. Its time stands still while it is closed, also for entries that
   * are proposed before its opening is applied. Otherwise the keys of a restored keyspace expire.
   *
   * @return whether its time stood still until now
   */
  public boolean observe(ShardSettings settings, long nowNanos) {
    boolean wasOpened = settings.versionsAbove() != openedAbove; // maybe together with its closing
    stopped = settings.closed();
    openedAbove = settings.versionsAbove();
    if (stopped || wasOpened) {
      appliedNanos = nowNanos;
      goOnFromApplied();
    }
    return stopped || wasOpened;
  }

  /** A shard that logs the date counts only the time that passes, wherever its own time is. */
  public void setApproachesDate(boolean approaches) {
    approachesDate = approaches;
  }

  private void goOnFromApplied() {
    lastStampMicros = appliedMillis * MICROS_PER_MILLI;
    lastNanos = appliedNanos;
  }

  /**
   * The stamp for an entry that is proposed now, in milliseconds since the epoch; negative while no
   * stamp is known.
   *
   * @param nowNanos as in {@link #observe}
   */
  public long next(long wallMillis, long nowNanos) {
    if (lastStampMicros == 0) {
      return -Math.max(1, wallMillis);
    }
    if (stopped) {
      return lastStampMicros / MICROS_PER_MILLI;
    }
    long elapsed = Math.max(0, (nowNanos - lastNanos) / NANOS_PER_MICRO);
    long behindWall = wallMillis * MICROS_PER_MILLI - (lastStampMicros + elapsed);
    long correctionMax = approachesDate ? elapsed / CORRECTION_PART : 0;
    lastStampMicros += elapsed + Math.clamp(behindWall, -correctionMax, correctionMax);
    lastNanos += elapsed * NANOS_PER_MICRO; // the rest of a microsecond counts next time
    return lastStampMicros / MICROS_PER_MILLI;
  }
}
