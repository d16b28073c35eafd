package dev.kvorum.kvnode.leaderless;

/**
 * The version of a write in a leaderless keyspace: a time of the {@link HybridClock} of the node
 * that gave it, and the number of that node. So no two writes have the same one (rule L4), and the
 * later one is the higher. As bits: 44 of milliseconds since 1970, 8 that count within one, 12 of
 * the node's number.
 */
public final class Version {

  /** The version of a key that was never written. */
  public static final long NONE = 0;

  /** Node numbers are 1 to this one. */
  public static final int NODE_NUMBER_MAX = (1 << 12) - 1;

  private static final int NODE_BITS = 12;
  private static final int COUNT_BITS = 8;

  /** The last time that a version can hold, in the year 2248. Later ones would be negative. */
  public static final long TIME_MAX = Long.MAX_VALUE >>> NODE_BITS;

  private Version() {}

  /** Earlier releases have stored and sent other times under a wrong date. */
  public static boolean isValidTime(long time) {
    return 0 <= time && time <= TIME_MAX;
  }

  /**
   * @param time of a {@link HybridClock}
   */
  public static long of(long time, long nodeNumber) {
    return time << NODE_BITS | nodeNumber;
  }

  /** The time of a {@link HybridClock} at which it was given. */
  public static long timeOf(long version) {
    return version >>> NODE_BITS;
  }

  /** The milliseconds since 1970 at which it was given, by its node. */
  public static long millisOf(long version) {
    return millisAt(timeOf(version));
  }

  /** The milliseconds since 1970 of a time of a {@link HybridClock}. */
  public static long millisAt(long time) {
    return time >>> COUNT_BITS;
  }

  /** Below all versions that are given in a millisecond since 1970, and above all earlier ones. */
  public static long firstAt(long millis) {
    return of(timeAt(millis), 0);
  }

  /** The first time of a {@link HybridClock} in a millisecond since 1970. */
  public static long timeAt(long millis) {
    return millis << COUNT_BITS;
  }
}
