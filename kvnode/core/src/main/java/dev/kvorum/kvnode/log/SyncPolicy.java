package dev.kvorum.kvnode.log;

import java.time.Duration;

/**
 * When the log forces written data to the disk. It only applies to data: hard states, bases,
 * membership entries and tombstones are always forced before they are acknowledged (safety rule
 * 12).
 */
@SuppressWarnings("ClassInitializationDeadlock") // only this interface creates the two constants
public sealed interface SyncPolicy {

  SyncPolicy ALWAYS = new Always();
  SyncPolicy NEVER = new Never();

  static SyncPolicy every(Duration interval) {
    return new Interval(interval);
  }

  /** Whether a power failure may lose acknowledged writes. */
  default boolean relaxed() {
    return !(this instanceof Always);
  }

  /** Writes are acknowledged after they are forced. */
  record Always() implements SyncPolicy {}

  /**
   * Writes are acknowledged when written and forced after the interval at the latest, which limits
   * what a power failure can lose.
   */
  record Interval(Duration duration) implements SyncPolicy {
    public Interval {
      if (!duration.isPositive()) {
        throw new IllegalArgumentException("a sync interval is above zero, not " + duration);
      }
    }
  }

  /**
   * Writes are acknowledged when written. The operating system decides when they reach the disk; a
   * full segment is always forced.
   */
  record Never() implements SyncPolicy {}
}
