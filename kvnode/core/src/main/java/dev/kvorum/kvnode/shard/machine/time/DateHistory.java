package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a shard remembers of the dates in its log.
 *
 * @param counted the latest outages that have counted against deadlines, the oldest first
 */
public record DateHistory(StepBack stepBack, List<CountedOutage> counted) {

  static final DateHistory EMPTY = new DateHistory(StepBack.NONE, List.of());

  /** One decision may count several outages, and the node logs them only afterwards. */
  private static final int COUNTED_MAX = 16;

  /**
   * @param stampMillis the shard's time when the outage began to count
   */
  public record CountedOutage(long fromDateMillis, long millis, long stampMillis) {

    private CountedOutage shifted(long shiftMillis) {
      return new CountedOutage(fromDateMillis, millis, stampMillis + shiftMillis);
    }
  }

  public DateHistory {
    counted =
        List.copyOf(counted.subList(Math.max(0, counted.size() - COUNTED_MAX), counted.size()));
  }

  public DateHistory with(StepBack other) {
    return new DateHistory(other, counted);
  }

  public DateHistory counting(Stream<TimeGap> gaps, long nowMillis) {
    Stream<CountedOutage> added =
        gaps.map(gap -> new CountedOutage(gap.fromDateMillis(), gap.millis(), nowMillis));
    return new DateHistory(stepBack, Stream.concat(counted.stream(), added).toList());
  }

  /**
   * @param shiftMillis what the merge adds to the donor's times
   */
  public DateHistory absorbing(DateHistory donor, long shiftMillis) {
    return new DateHistory(
        stepBack.atLeast(donor.stepBack),
        Stream.concat(counted.stream(), donor.counted.stream().map(of -> of.shifted(shiftMillis)))
            .sorted(Comparator.comparingLong(CountedOutage::stampMillis))
            .toList());
  }

  void encode(WireBuffer out) {
    stepBack.encode(out);
    out.u32(counted.size());
    counted.forEach(
        outage -> out.u64(outage.fromDateMillis).u64(outage.millis).u64(outage.stampMillis));
  }

  static DateHistory decode(ByteBuffer in) {
    return new DateHistory(
        StepBack.decode(in),
        WireBuffer.list(
            in, each -> new CountedOutage(each.getLong(), each.getLong(), each.getLong())));
  }
}
