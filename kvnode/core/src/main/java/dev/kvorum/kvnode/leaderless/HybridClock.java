package dev.kvorum.kvnode.leaderless;

/**
 * A clock that is above every time that it was shown, and close to the date otherwise. Its times
 * are milliseconds since 1970 with 8 more bits. It runs with the time that the process measures, at
 * up to twice the speed while it is behind the date, and at half of it while it is ahead: a node
 * whose date was a year ahead leaves times behind that others have to go on from.
 */
public final class HybridClock {

  /** About how long one of its steps takes: a 256th of a millisecond. */
  private static final long NANOS_PER_STEP = 3_906;

  private long time;
  private long atNanos;

  /**
   * @param first the time that it begins with
   */
  public HybridClock(long first, long nowNanos) {
    time = first;
    atNanos = nowNanos;
  }

  /** The time now; it may have been returned before. */
  public long read(long dateMillis, long nowNanos) {
    long elapsed = Math.max(0, (nowNanos - atNanos) / NANOS_PER_STEP);
    if (elapsed > 0) {
      atNanos += elapsed * NANOS_PER_STEP;
      long behind = Version.timeAt(dateMillis) - (time + elapsed);
      time += elapsed + Math.clamp(behind, -elapsed / 2, elapsed);
    }
    return time;
  }

  /** A new time, above all that it has returned and was shown. */
  public long next(long dateMillis, long nowNanos) {
    long now = read(dateMillis, nowNanos);
    time = now + 1;
    return time;
  }

  /** Another node, or a version, has this time. */
  public void observe(long other) {
    time = Math.max(time, other);
  }
}
