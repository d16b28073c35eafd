package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;

/**
 * How far the dates in a shard's log have gone back and not yet returned. A later gap of that
 * length may be only the return of the date, so it doesn't count by itself (safety rule A30).
 *
 * <p>A shorter gap may be a part of the return, or a real outage while the date is still wrong. So
 * the step is remembered whole until such gaps add up to it. Otherwise:
 *
 * <ol>
 *   <li>The date goes back by a day. The cluster is off for an hour, and 23 hours are left.
 *   <li>A client takes a lock for 30 minutes, and the nodes restart with the right date.
 *   <li>The shard counts an hour of the gap of a day, and the lock is free.
 * </ol>
 *
 * @param millis how far the date may still return
 * @param unmatchedMillis what is left of {@code millis} if all gaps since the step were returns
 */
public record StepBack(long millis, long unmatchedMillis) {

  public static final StepBack NONE = new StepBack(0, 0);

  /** The dates of two leaders may differ by so much, though nobody has set a clock. */
  private static final long NOISE_MILLIS = 2_000;

  /** A pause of the leader looks like a jump forward of up to this length (safety rule A9). */
  public static final long PAUSE_MILLIS_MAX = StampClock.LEADERLESS_MAX.toMillis() + NOISE_MILLIS;

  public static StepBack of(long millis) {
    return NONE.afterGap(-millis);
  }

  /**
   * @param gainMillis how much further than the shard's time the date has advanced under one
   *     leader; negative for a step back
   */
  public StepBack afterJump(long gainMillis) {
    return gainMillis > PAUSE_MILLIS_MAX
        ? unlessUsedUp(millis - gainMillis, unmatchedMillis - gainMillis)
        : afterGap(gainMillis);
  }

  /**
   * @param gainMillis as in {@link #afterJump}, but that time may really have passed
   */
  public StepBack afterGap(long gainMillis) {
    return Math.abs(gainMillis) <= NOISE_MILLIS
        ? this
        : unlessUsedUp(millis + Math.max(0, -gainMillis), unmatchedMillis - gainMillis);
  }

  /** Two shards that have logged the same step don't make it twice as long when they merge. */
  public StepBack atLeast(StepBack other) {
    return new StepBack(
        Math.max(millis, other.millis), Math.max(unmatchedMillis, other.unmatchedMillis));
  }

  private static StepBack unlessUsedUp(long millis, long unmatchedMillis) {
    return unmatchedMillis > NOISE_MILLIS ? new StepBack(millis, unmatchedMillis) : NONE;
  }

  void encode(WireBuffer out) {
    out.u64(millis).u64(unmatchedMillis);
  }

  static StepBack decode(ByteBuffer in) {
    return new StepBack(in.getLong(), in.getLong());
  }
}
