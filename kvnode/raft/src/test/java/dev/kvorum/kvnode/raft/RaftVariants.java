package dev.kvorum.kvnode.raft;

/** The production options, except those that a test needs changed. */
public final class RaftVariants {

  private static final RaftOptions DEFAULT = RaftOptions.DEFAULT;

  private RaftVariants() {}

  /** Options with small appends and caches, which a few entries fill. */
  public static RaftOptions sized(int appendBytesMax, int cacheBytesMax) {
    return of(DEFAULT.slowDiskNanos(), DEFAULT.quietAfterNanos(), appendBytesMax, cacheBytesMax);
  }

  /** Like {@link #sized}, and with shorter times where production waits for seconds. */
  public static RaftOptions of(
      long slowDiskNanos, long quietAfterNanos, int appendBytesMax, int cacheBytesMax) {
    return of(
        slowDiskNanos, quietAfterNanos, appendBytesMax, cacheBytesMax, DEFAULT.resendBytesMax());
  }

  /** The same, and with another limit for the bytes that are sent again without a check. */
  public static RaftOptions of(
      long slowDiskNanos,
      long quietAfterNanos,
      int appendBytesMax,
      int cacheBytesMax,
      int resendBytesMax) {
    return new RaftOptions(
        DEFAULT.heartbeatNanos(),
        DEFAULT.electionMinNanos(),
        DEFAULT.electionMaxNanos(),
        DEFAULT.clockDriftNanos(),
        DEFAULT.resendNanos(),
        resendBytesMax,
        slowDiskNanos,
        quietAfterNanos,
        appendBytesMax,
        cacheBytesMax);
  }
}
