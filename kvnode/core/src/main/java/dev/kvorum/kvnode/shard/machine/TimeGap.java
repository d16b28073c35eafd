package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.meta.HashRange;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Time that has passed for the keys of some hashes, and that their shard's time lacks.
 *
 * @param stampMillis the shard's time at the gap. Only deadlines that were set before are affected
 * @param fromDateMillis the date at which the gap began
 * @param millis its length; 0 until it is measured
 * @param nextRow of the expiry index, at which counting goes on
 */
public record TimeGap(
    HashRange hashes,
    long stampMillis,
    long fromDateMillis,
    Phase phase,
    long millis,
    byte[] nextRow) {

  /** The ordinal is stored. */
  public enum Phase {
    /** No date has been agreed since the gap. */
    UNMEASURED,
    /** The gap is longer than the limit, and an administrator has to count or dismiss it. */
    UNDECIDED,
    /** The deadlines from before the gap are being shortened. */
    COUNTING
  }

  private static final byte[] FIRST_ROW = EngineKeys.ALL_EXPIRY.start();

  static TimeGap unmeasured(HashRange hashes, long stampMillis, long dateMillis) {
    return new TimeGap(hashes, stampMillis, dateMillis, Phase.UNMEASURED, 0, FIRST_ROW);
  }

  /**
   * The shard's time at a date, if the gap were counted. The first seconds without a leader never
   * count (safety rule A9).
   */
  long stampAt(long dateMillis) {
    return stampMillis + (dateMillis - fromDateMillis) - StampClock.LEADERLESS_MAX.toMillis();
  }

  /** An undecided gap can only shrink, which it does when a wrong date is corrected. */
  TimeGap measured(AgreedDate date, long nowStampMillis) {
    long lacking = stampAt(date.millis()) - nowStampMillis;
    return switch (phase) {
      case UNMEASURED -> withLength(lacking - date.jumps().forwardSince(fromDateMillis), date);
      case UNDECIDED -> withLength(Math.min(millis, lacking), date);
      case COUNTING -> this;
    };
  }

  private TimeGap withLength(long length, AgreedDate date) {
    Phase next = length > date.outageMillisMax() ? Phase.UNDECIDED : Phase.COUNTING;
    return new TimeGap(hashes, stampMillis, fromDateMillis, next, length, FIRST_ROW);
  }

  TimeGap countingFrom(byte[] row) {
    return new TimeGap(hashes, stampMillis, fromDateMillis, Phase.COUNTING, millis, row);
  }

  Optional<TimeGap> within(HashRange range) {
    return hashes
        .intersect(range)
        .map(part -> new TimeGap(part, stampMillis, fromDateMillis, phase, millis, nextRow));
  }

  /** Counting begins anew, and skips the deadlines that it has shortened before. */
  TimeGap shifted(long shiftMillis) {
    return new TimeGap(hashes, stampMillis + shiftMillis, fromDateMillis, phase, millis, FIRST_ROW);
  }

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
        WireBuffer.bytes(in));
  }

  private static Phase phase(byte ordinal) {
    if (ordinal < 0 || ordinal >= Phase.values().length) {
      throw new IllegalArgumentException("phase " + ordinal + " of a gap: from a newer version");
    }
    return Phase.values()[ordinal];
  }
}
