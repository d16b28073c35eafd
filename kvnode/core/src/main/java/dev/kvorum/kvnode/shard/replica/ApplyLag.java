package dev.kvorum.kvnode.shard.replica;

/**
 * Says whether a replica needs longer than a limit to commit and apply the entries that its log
 * has. It times the last entry of the log until that entry is applied, and then the entry that is
 * the last by then. Used on the replica thread.
 */
final class ApplyLag {

  private final long nanosMax;
  private long timedIndex;
  private long timedSinceNanos;
  private volatile boolean isTooLong;

  ApplyLag(long nanosMax) {
    this.nanosMax = nanosMax;
  }

  void update(long applied, long lastIndex, long now) {
    boolean isLate = now - timedSinceNanos >= nanosMax;
    if (applied >= lastIndex) {
      timedIndex = 0;
      set(false);
    } else if (applied >= timedIndex) {
      set(timedIndex > 0 && isLate);
      timedIndex = lastIndex;
      timedSinceNanos = now;
    } else if (isLate) {
      set(true);
    }
  }

  /** Thread-safe. */
  boolean isTooLong() {
    return isTooLong;
  }

  /** Each turn of a replica comes here, and a write to a volatile field costs more than a read. */
  private void set(boolean value) {
    if (isTooLong != value) {
      isTooLong = value;
    }
  }
}
