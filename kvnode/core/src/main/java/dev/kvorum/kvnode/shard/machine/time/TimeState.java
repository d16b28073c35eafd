package dev.kvorum.kvnode.shard.machine.time;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * How a shard's time relates to the date. It is part of the replicated state.
 *
 * <p>Invariant: unmeasured gaps don't overlap, and while {@code date} is present, no gap is
 * unmeasured. Otherwise the same time would be counted twice.
 *
 * @param date empty if the shard has gone on without an agreed date since it logged the last one
 * @param gaps that are not counted yet; of two with the same hashes, the older comes first
 * @param shiftedVersion of the latest merge that has shifted deadlines, or 0
 * @param history empty until the first {@code TimeCommand.LogDateWithHistory}. The log of 0.6.0 has
 *     none
 */
public record TimeState(
    Optional<LoggedDate> date,
    List<TimeGap> gaps,
    long shiftedVersion,
    Optional<DateHistory> history) {

  public static final TimeState NONE =
      new TimeState(Optional.empty(), List.of(), 0, Optional.empty());

  /** Further gaps are never counted, so their keys live longer. */
  private static final int GAPS_MAX = 1_024;

  private static final byte FORMAT = 1;
  private static final byte FORMAT_WITH_HISTORY = 2;

  /**
   * @param term of the leader that has logged it; 0 in a shard that has inherited it
   * @param aheadMillis how far the date was ahead of the shard's time
   */
  public record LoggedDate(long term, long aheadMillis) {}

  public TimeState {
    gaps = List.copyOf(gaps.subList(0, Math.min(gaps.size(), GAPS_MAX)));
  }

  public StepBack stepBack() {
    return history.map(DateHistory::stepBack).orElse(StepBack.NONE);
  }

  /** The latest outages that have counted against deadlines, the oldest first. */
  public List<DateHistory.CountedOutage> counted() {
    return history.map(DateHistory::counted).orElse(List.of());
  }

  public boolean isDatedIn(long term) {
    return date.isPresent() && date.get().term() == term;
  }

  /**
   * The gap whose deadlines are shortened next. A gap waits for older ones with the same hashes,
   * because a shortened deadline no longer shows that it is from before those.
   */
  public Optional<TimeGap> nextToCount() {
    for (int i = 0; i < gaps.size(); i++) {
      TimeGap gap = gaps.get(i);
      if (gap.phase() == TimeGap.Phase.COUNTING
          && gaps.subList(0, i).stream().allMatch(older -> older.within(gap.hashes()).isEmpty())) {
        return Optional.of(gap);
      }
    }
    return Optional.empty();
  }

  /** Whether a deadline would have passed at a date, if the time that is not measured counted. */
  public boolean mayHavePassed(long deadlineMillis, long dateMillis) {
    return interruptedAt(0, HashRange.ALL).gaps.stream()
        .filter(gap -> gap.phase() == TimeGap.Phase.UNMEASURED)
        .anyMatch(gap -> StoredValue.isExpired(deadlineMillis, gap.stampAt(dateMillis)));
  }

  /**
   * The gap that may follow the shard's last stamp. The gap's own stamp is above those of all
   * deadlines and gaps so far. Otherwise the last write before an outage would seem to be from
   * after it. After a step back the gap may be {@link TimeGap#measured} in two parts, and so needs
   * two stamps.
   */
  public Optional<TimeGap> gapAfter(long lastMillis, HashRange own) {
    int stamps = stepBack().millis() > 0 ? 2 : 1;
    long stampMillis = Math.max(lastMillis, newestGapMillis().orElse(lastMillis)) + stamps;
    return date.map(
        last -> TimeGap.unmeasured(own, stampMillis, stampMillis + last.aheadMillis(), stepBack()));
  }

  /** The highest stamp of an open gap, which may be a little ahead of the shard's time. */
  public OptionalLong newestGapMillis() {
    return gaps.stream().mapToLong(TimeGap::stampMillis).max();
  }

  /** The shard goes on from a stamp, and doesn't know how much time has passed since. */
  public TimeState interruptedAt(long stampMillis, HashRange own) {
    return withoutDate()
        .withGaps(Stream.concat(gaps.stream(), gapAfter(stampMillis, own).stream()));
  }

  public TimeState withDate(long term, long aheadMillis) {
    return new TimeState(
        Optional.of(new LoggedDate(term, aheadMillis)), gaps, shiftedVersion, history);
  }

  public TimeState withoutDate() {
    return new TimeState(Optional.empty(), gaps, shiftedVersion, history);
  }

  public TimeState withGaps(Stream<TimeGap> others) {
    return new TimeState(date, others.toList(), shiftedVersion, history);
  }

  /** The shard keeps a history of its dates from now on. */
  public TimeState keepingHistory() {
    return new TimeState(
        date, gaps, shiftedVersion, history.or(() -> Optional.of(DateHistory.EMPTY)));
  }

  /** Changes nothing in a shard that keeps no history. */
  public TimeState withHistory(UnaryOperator<DateHistory> change) {
    return new TimeState(date, gaps, shiftedVersion, history.map(change));
  }

  public TimeState without(TimeGap.Phase phase) {
    return withGaps(gaps.stream().filter(gap -> gap.phase() != phase));
  }

  /** For a new shard that goes on with some hashes of this one, and counts its terms anew. */
  public TimeState inheritedBy(HashRange range) {
    return date.map(last -> withDate(0, last.aheadMillis())).orElse(this).within(range);
  }

  public TimeState within(HashRange range) {
    return withGaps(gaps.stream().flatMap(gap -> gap.within(range).stream()));
  }

  public byte[] encode() {
    WireBuffer out =
        new WireBuffer()
            .u8(history.isPresent() ? FORMAT_WITH_HISTORY : FORMAT)
            .u8(date.isPresent() ? 1 : 0);
    date.ifPresent(logged -> out.u64(logged.term()).u64(logged.aheadMillis()));
    out.u32(gaps.size());
    gaps.forEach(gap -> gap.encode(out));
    out.u64(shiftedVersion);
    if (history.isPresent()) {
      gaps.forEach(gap -> gap.stepBack().encode(out));
      history.get().encode(out);
    }
    return out.done();
  }

  public static TimeState decode(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == FORMAT_WITH_HISTORY
        ? WireBuffer.read(bytes, "a shard's time", FORMAT_WITH_HISTORY, TimeState::readWithHistory)
        : WireBuffer.read(bytes, "a shard's time", FORMAT, TimeState::read);
  }

  private static TimeState read(ByteBuffer in) {
    return new TimeState(
        WireBuffer.flag(in)
            ? Optional.of(new LoggedDate(in.getLong(), in.getLong()))
            : Optional.empty(),
        WireBuffer.list(in, TimeGap::decode),
        in.getLong(),
        Optional.empty());
  }

  private static TimeState readWithHistory(ByteBuffer in) {
    TimeState first = read(in);
    List<TimeGap> gaps = first.gaps.stream().map(gap -> gap.after(StepBack.decode(in))).toList();
    return new TimeState(
        first.date, gaps, first.shiftedVersion, Optional.of(DateHistory.decode(in)));
  }
}
