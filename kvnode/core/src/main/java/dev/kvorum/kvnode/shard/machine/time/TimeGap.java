package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Time that has passed for the keys of some hashes, and that their shard's time lacks.
 *
 * @param stampMillis the shard's time at the gap. Only deadlines that were set before are affected
 * @param fromDateMillis the date at which the gap began
 * @param millis its length; 0 until it is measured
 * @param nextRow of the expiry index, at which counting goes on
 * @param stepBack of the date before the gap. So much of the gap doesn't count by itself
 */
public record TimeGap(
    HashRange hashes,
    long stampMillis,
    long fromDateMillis,
    Phase phase,
    long millis,
    byte[] nextRow,
    StepBack stepBack) {

  /** The ordinal is stored. */
  public enum Phase {
    /** No date has been agreed since the gap. */
    UNMEASURED,
    /**
     * An administrator has to count or dismiss the gap: it is longer than the limit, or may only
     * undo a step back.
     */
    UNDECIDED,
    /** The deadlines from before the gap are being shortened. */
    COUNTING
  }

  private static final byte[] FIRST_ROW = EngineKeys.ALL_EXPIRY.start();

  static TimeGap unmeasured(
      HashRange hashes, long stampMillis, long dateMillis, StepBack stepBack) {
    return new TimeGap(hashes, stampMillis, dateMillis, Phase.UNMEASURED, 0, FIRST_ROW, stepBack);
  }

  /**
   * The shard's time at a date, if the gap were counted. The first seconds without a leader never
   * count (safety rule A9).
   */
  long stampAt(long dateMillis) {
    return stampMillis + (dateMillis - fromDateMillis) - StampClock.LEADERLESS_MAX.toMillis();
  }

  /** How much further the date has advanced than the shard's time since the gap began. */
  public long gainMillis(AgreedDate date, long nowStampMillis) {
    return (date.millis() - fromDateMillis) - (nowStampMillis - stampMillis);
  }

  /**
   * The parts of this gap at a date. An undecided gap can only shrink, which it does when a wrong
   * date is corrected. A jump that the leader has seen may be the return after a step back, so the
   * two are not added.
   */
  public List<TimeGap> measured(AgreedDate date, long nowStampMillis) {
    long lacking = stampAt(date.millis()) - nowStampMillis;
    long jumped = date.jumps().forwardSince(fromDateMillis);
    return switch (phase) {
      case UNMEASURED ->
          after(StepBack.of(Math.max(0, stepBack.millis() - jumped))).parts(lacking - jumped, date);
      case UNDECIDED -> parts(Math.min(millis, lacking), date);
      case COUNTING -> List.of(this);
    };
  }

  /**
   * The part that counts comes first. If an undecided part follows, the first has a lower stamp, so
   * that the deadlines which it has shortened are still from before the second. A few seconds are
   * not worth a decision, and never count.
   */
  private List<TimeGap> parts(long length, AgreedDate date) {
    if (length > date.outageMillisMax()) {
      return List.of(part(Phase.UNDECIDED, stampMillis, 0, length));
    }
    long certain = Math.max(0, length - stepBack.millis());
    return length - certain <= StampClock.LEADERLESS_MAX.toMillis()
        ? List.of(part(Phase.COUNTING, stampMillis, 0, certain))
        : List.of(
            part(Phase.COUNTING, stampMillis - 1, 0, certain),
            part(Phase.UNDECIDED, stampMillis, certain, length));
  }

  private TimeGap part(Phase next, long stamp, long beginMillis, long endMillis) {
    return new TimeGap(
        hashes,
        stamp,
        fromDateMillis + beginMillis,
        next,
        endMillis - beginMillis,
        FIRST_ROW,
        stepBack);
  }

  public TimeGap countingFrom(byte[] row) {
    return new TimeGap(hashes, stampMillis, fromDateMillis, Phase.COUNTING, millis, row, stepBack);
  }

  Optional<TimeGap> within(HashRange range) {
    return hashes
        .intersect(range)
        .map(
            part ->
                new TimeGap(part, stampMillis, fromDateMillis, phase, millis, nextRow, stepBack));
  }

  /** Counting begins anew, and skips the deadlines that it has shortened before. */
  public TimeGap shifted(long shiftMillis) {
    return new TimeGap(
        hashes, stampMillis + shiftMillis, fromDateMillis, phase, millis, FIRST_ROW, stepBack);
  }

  TimeGap after(StepBack step) {
    return new TimeGap(hashes, stampMillis, fromDateMillis, phase, millis, nextRow, step);
  }

  /** Leaves out {@link #stepBack}, which level 6 doesn't know. */
  void encode(WireBuffer out) {
    out.hashes(hashes).u64(stampMillis).u64(fromDateMillis);
    out.u8(phase.ordinal()).u64(millis).bytes(nextRow);
  }

  static TimeGap decode(ByteBuffer in) {
    return new TimeGap(
        WireBuffer.hashes(in),
        in.getLong(),
        in.getLong(),
        phase(in.get()),
        in.getLong(),
        WireBuffer.bytes(in),
        StepBack.NONE);
  }

  private static Phase phase(byte ordinal) {
    if (ordinal < 0 || ordinal >= Phase.values().length) {
      throw new IllegalArgumentException("phase " + ordinal + " of a gap: from a newer version");
    }
    return Phase.values()[ordinal];
  }
}
