package dev.kvorum.kvnode.shard.replica.background;

/**
 * Limits background work that is done in slices: each slice is followed by a pause that is a
 * multiple of the slice's duration. So the work takes a fixed share of the machine, slow or fast,
 * and pauses for longer when others need the processor, too.
 *
 * <p>One slice at a time; the working thread and the one that checks may differ.
 */
public final class Throttle {

  /** The longest pause: one slice that waited for a disk is no reason to stop for long. */
  private static final long REST_NANOS_MAX = 500_000_000;

  private final int partsOfRest;
  private volatile long restUntil;

  /**
   * @param partsOfRest length of the pause as a multiple of the work
   */
  public Throttle(int partsOfRest, long now) {
    this.partsOfRest = partsOfRest;
    restUntil = now;
  }

  public boolean isRested(long now) {
    return now - restUntil >= 0;
  }

  /** How long the pause still lasts. */
  public long restNanos(long now) {
    return Math.max(0, restUntil - now);
  }

  /** A slice has ended. */
  public void worked(long tookNanos, long now) {
    restUntil = now + Math.min(partsOfRest * tookNanos, REST_NANOS_MAX);
  }
}
