package dev.kvorum.kvnode.health;

/** A condition that counts when it has held for a while, and until it has not for a while. */
final class Debouncer {
  private final long beginNanos;
  private final long endNanos;
  private boolean counts;
  private long agreedAt;

  Debouncer(long beginNanos, long endNanos, long now) {
    this.beginNanos = beginNanos;
    this.endNanos = endNanos;
    agreedAt = now;
  }

  /** Returns whether it counts. */
  boolean update(boolean holds, long now) {
    if (holds == counts || now - agreedAt >= (counts ? endNanos : beginNanos)) {
      counts = holds;
      agreedAt = now;
    }
    return counts;
  }

  boolean counts() {
    return counts;
  }
}
