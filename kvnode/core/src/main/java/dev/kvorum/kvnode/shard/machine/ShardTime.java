package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.StampClock;
import dev.kvorum.kvnode.shard.machine.time.StepBack;
import dev.kvorum.kvnode.shard.machine.time.TimeGap;
import dev.kvorum.kvnode.shard.machine.time.TimeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Keeps a shard's {@link TimeState}: finds the gaps between its leaders, and counts them (safety
 * rules A25 and A30). A shard has this state from the first {@link TimeCommand} in its log on.
 */
final class ShardTime implements ShardTable {

  /** A shorter gap is not worth rewriting all deadlines. */
  private static final long REWRITE_MILLIS_MIN = 1_000;

  private final ExpiryIndex expiryIndex;
  private final VersionedValues values;
  private HashRange own = HashRange.ALL;
  private boolean isStored;
  private volatile TimeState state = TimeState.NONE;

  ShardTime(ExpiryIndex expiryIndex, VersionedValues values) {
    this.expiryIndex = expiryIndex;
    this.values = values;
  }

  /** Any thread. */
  TimeState state() {
    return state;
  }

  @Override
  public void reload(Engine engine, HashRange range) {
    own = range;
    Optional<TimeState> stored = engine.get(EngineKeys.time(own.from())).map(TimeState::decode);
    isStored = stored.isPresent();
    set(stored.orElse(TimeState.NONE));
  }

  /**
   * Applies a command, which is a batch of its own. Returns how far the shard's time has to advance
   * beyond the command's stamp.
   *
   * @param lastMillis the shard's time before the command; 0 if it was never written
   */
  long apply(TimeCommand command, Entry entry, ShardState shard, long lastMillis, Batch batch) {
    if (shard.frozen().isPresent()) {
      return 0;
    }
    long nowMillis = StampClock.after(lastMillis, CommandCodec.stampOf(entry.data()));
    boolean logsDate = shard.isServing() && !(command instanceof TimeCommand.Decision);
    if (logsDate && lastMillis == 0) {
      set(TimeState.NONE);
    }
    long advance = 0;
    switch (command) {
      case TimeCommand.LogDate _, TimeCommand.LogDateWithHistory _ when !logsDate -> {}
      case TimeCommand.LogDate(Optional<AgreedDate> date, int rowsMax) -> {
        if (date.isPresent()) {
          advance = measure(date.get(), entry.term(), lastMillis, nowMillis);
        } else {
          set(state.interruptedAt(lastMillis, own));
        }
        countSome(nowMillis + advance, rowsMax, batch);
      }
      case TimeCommand.LogDateWithHistory(AgreedDate date, int rowsMax) -> {
        set(state.keepingHistory());
        advance = measure(date, entry.term(), lastMillis, nowMillis);
        countSome(nowMillis + advance, rowsMax, batch);
      }
      case TimeCommand.Decision decision -> decide(decision, nowMillis);
    }
    store(state, batch);
    return advance;
  }

  /** An administrator decides only when the date is right, so no return of it is to come. */
  private void decide(TimeCommand.Decision decision, long nowMillis) {
    Stream<TimeGap> undecided =
        state.gaps().stream().filter(gap -> gap.phase() == TimeGap.Phase.UNDECIDED);
    TimeState decided =
        switch (decision) {
          case COUNT ->
              state
                  .withGaps(state.gaps().stream().map(ShardTime::consented))
                  .withHistory(history -> history.counting(undecided, nowMillis));
          case DISMISS -> state.without(TimeGap.Phase.UNDECIDED);
        };
    set(decided.withHistory(history -> history.with(StepBack.NONE)));
  }

  private static TimeGap consented(TimeGap gap) {
    return gap.phase() == TimeGap.Phase.UNDECIDED ? gap.countingFrom(gap.nextRow()) : gap;
  }

  /**
   * Within a term, the leader's own clock has measured all time, so there is no new gap. No
   * deadline has been set since a new gap, so the shard's time can simply advance by it.
   */
  private long measure(AgreedDate date, long term, long lastMillis, long nowMillis) {
    StepBack stepBack = stepBackAt(date, term, lastMillis, nowMillis);
    List<TimeGap> newest =
        state
            .gapAfter(lastMillis, own)
            .filter(_ -> !state.isDatedIn(term))
            .map(gap -> gap.measured(date, nowMillis))
            .orElse(List.of());
    long advance = counting(newest).mapToLong(TimeGap::millis).sum();
    List<TimeGap> open = new ArrayList<>();
    List<TimeGap> measured = new ArrayList<>();
    for (TimeGap gap : state.gaps()) {
      List<TimeGap> parts = gap.measured(date, nowMillis + advance);
      open.addAll(parts);
      if (gap.phase() != TimeGap.Phase.COUNTING) {
        measured.addAll(parts);
      }
    }
    measured.addAll(newest);
    newest.stream()
        .filter(gap -> gap.phase() == TimeGap.Phase.UNDECIDED)
        .forEach(gap -> open.add(gap.shifted(advance)));
    Stream<TimeGap> counted = counting(measured).filter(this::affectsKeys);
    set(
        state
            .withGaps(open.stream().filter(this::affectsKeys))
            .withDate(term, date.millis() - (nowMillis + advance))
            .withHistory(history -> history.with(stepBack).counting(counted, nowMillis + advance)));
    return advance;
  }

  private static Stream<TimeGap> counting(List<TimeGap> gaps) {
    return gaps.stream().filter(gap -> gap.phase() == TimeGap.Phase.COUNTING);
  }

  private boolean affectsKeys(TimeGap gap) {
    return gap.millis() >= REWRITE_MILLIS_MIN && expiryIndex.hasRows(own);
  }

  /**
   * Compares a date with the one that was logged before it; after a merge, with that of each part.
   * Only a shard without an earlier date relies on the jumps that its leader remembers.
   */
  private StepBack stepBackAt(AgreedDate date, long term, long lastMillis, long nowMillis) {
    if (state.isDatedIn(term)) {
      long aheadBefore = state.date().orElseThrow().aheadMillis();
      return state.stepBack().afterJump(date.millis() - nowMillis - aheadBefore);
    }
    return gapsUpTo(lastMillis)
        .filter(gap -> gap.phase() == TimeGap.Phase.UNMEASURED)
        .map(gap -> stepBackAfter(gap, gap.gainMillis(date, nowMillis)))
        .reduce(StepBack::atLeast)
        .orElseGet(() -> state.stepBack().atLeast(StepBack.of(date.jumps().behindMillis())));
  }

  /**
   * An election is no return of the date. Neither is the gap of a shard without deadlines, which
   * has all the time since the shard's last write.
   */
  private StepBack stepBackAfter(TimeGap gap, long gainMillis) {
    boolean mayBeReturn =
        gainMillis > StampClock.LEADERLESS_MAX.toMillis() && expiryIndex.hasRows(own);
    return gap.stepBack().afterGap(mayBeReturn ? gainMillis : Math.min(0, gainMillis));
  }

  private void countSome(long nowMillis, int rowsMax, Batch batch) {
    Optional<TimeGap> next = state.nextToCount();
    if (next.isPresent()) {
      TimeGap counted = next.get();
      Optional<TimeGap> rest =
          expiryIndex.shorten(counted, own, nowMillis, rowsMax, batch).map(counted::countingFrom);
      set(
          state.withGaps(
              state.gaps().stream()
                  .flatMap(gap -> gap.equals(counted) ? rest.stream() : Stream.of(gap))));
    }
  }

  /**
   * Opens a gap before the first write of a leader that has logged no date. Otherwise the gap would
   * later be counted against the keys that this leader has written, too.
   */
  void beforeWrite(long term, long lastMillis, Batch batch) {
    if (state.date().isPresent() && !state.isDatedIn(term)) {
      store(state.withoutDate().withGaps(gapsUpTo(lastMillis)), batch);
    }
  }

  /** The time in which a keyspace is dropped or being restored is no gap. */
  void configure(ShardSettings settings, Batch batch) {
    if (isStored && !settings.isOpen()) {
      store(state.withoutDate().without(TimeGap.Phase.UNMEASURED), batch);
    }
  }

  /** Leaves a row for the child, which the parent never changes again. */
  @Override
  public void split(HashRange kept, HashRange child, Batch batch) {
    own = kept;
    if (isStored) {
      batch.put(EngineKeys.time(child.from()), state.inheritedBy(child).encode());
      store(state.within(kept), batch);
    }
  }

  /**
   * What a merge adds to the times of a frozen donor, so that they are in this shard's time. Empty
   * in a log from before 0.6.0, which has no dates, and if one of the shards has no time yet.
   */
  OptionalLong shiftOf(ShardTime donor, long ownMillis, long donorMillis) {
    if (!isStored || ownMillis == 0 || donorMillis == 0) {
      return OptionalLong.empty();
    }
    // The expiry index can't hold a time before 1970, where a shard with a wrong date may be.
    long lowest = 1 - donor.expiryIndex.earliestMillis(donor.own);
    return OptionalLong.of(Math.max(ownMillis - donorMillis, lowest));
  }

  /**
   * Takes over the gaps of a frozen donor. Each of the two shards also gets a gap of its own, which
   * the next logged date measures: the donor's time has stood still since its freeze.
   */
  @Override
  public void absorb(Merge merge, Batch batch) {
    ShardTime donor = merge.ofDonor(ShardTime.class);
    long shiftMillis = merge.shiftMillis();
    HashRange before = own;
    Stream<TimeGap> gaps =
        Stream.concat(
            gapsUpTo(merge.receiver().counters().stampMillis()),
            donor
                .gapsUpTo(merge.donor().counters().stampMillis())
                .map(gap -> gap.shifted(shiftMillis)));
    own = own.join(donor.own);
    if (isStored) {
      long shiftedVersion =
          shiftMillis != 0 && donor.expiryIndex.hasRows(donor.own)
              ? merge.merged().version()
              : Math.max(state.shiftedVersion(), donor.state.shiftedVersion());
      batch.delete(EngineKeys.time(before.from()));
      var merged = new TimeState(Optional.empty(), gaps.toList(), shiftedVersion, state.history());
      store(
          donor
              .state
              .history()
              .map(
                  other ->
                      merged.keepingHistory().withHistory(it -> it.absorbing(other, shiftMillis)))
              .orElse(merged),
          batch);
    }
  }

  /** A shard that was never written has no time, and so no gap. */
  private Stream<TimeGap> gapsUpTo(long lastMillis) {
    return lastMillis == 0 ? Stream.empty() : state.interruptedAt(lastMillis, own).gaps().stream();
  }

  private void store(TimeState next, Batch batch) {
    set(next);
    isStored = true;
    batch.put(EngineKeys.time(own.from()), next.encode());
  }

  private void set(TimeState next) {
    state = next;
    values.setStampsDeadlines(next.newestGapMillis());
  }
}
