package dev.kvorum.kvnode.leaderless;

/**
 * A clock that is above every time and every date that it was shown. Its times are milliseconds
 * since 1970 with 8 more bits. By itself it runs at half the speed of the time that the process
 * measures. So it still orders writes while it is ahead of the date, and the date catches up with
 * it.
 */
public final class HybridClock {

  /** How long one of its steps takes at half speed: two 256ths of a millisecond. */
  private static final long NANOS_PER_STEP = 7_812;

  /** Above this time it only counts, so that 2^44 versions are left. */
  private static final long RUNS_UP_TO = Version.TIME_MAX - (1L << 44);

  private long time;
  private long atNanos;

  public HybridClock(long nowNanos) {
    atNanos = nowNanos;
  }

  /** The time now; it may have been returned before. */
  public long read(long nowNanos) {
    long elapsed = Math.max(0, (nowNanos - atNanos) / NANOS_PER_STEP);
    atNanos += elapsed * NANOS_PER_STEP;
    time = Math.max(time, Math.min(time + elapsed, RUNS_UP_TO));
    return time;
  }

  /** A new time, above all that it has returned and was shown. */
  public long next(long nowNanos) {
    time = read(nowNanos) + 1;
    return time;
  }

  /** Another node, or a version, has this time. A time that no version can hold is ignored. */
  public void observe(long other, long nowNanos) {
    if (Version.isValidTime(other)) {
      time = Math.max(read(nowNanos), other);
    }
  }

  public void observeDate(long dateMillis, long nowNanos) {
    observe(Math.min(Version.timeAt(dateMillis), RUNS_UP_TO), nowNanos);
  }
}
