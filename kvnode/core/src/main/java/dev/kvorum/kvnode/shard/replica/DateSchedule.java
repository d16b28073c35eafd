package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.StepBack;
import dev.kvorum.kvnode.shard.machine.time.TimeState;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * When a leader logs the date, and when reads wait for that (safety rules A25 and A30). Used on the
 * replica thread.
 */
final class DateSchedule {

  /** The date is logged again when it has drifted so far from the shard's time. */
  private static final long DRIFT_MILLIS_MAX = 500;

  /** Shorter than the default timeout: a shard serves even if no date is ever agreed. */
  private static final long READ_WAIT_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  /** A step may have waited for a majority, and a shard must not go quiet during its rest. */
  private static final long REST_NANOS_MAX = Duration.ofMillis(500).toNanos();

  private static final StepSize ROWS = new StepSize("rows of a gap", 500, 2);

  private final KeyValueMachine machine;
  private final RaftCore core;
  private final Clock clock;
  private Optional<Proposed> latest = Optional.empty();

  /** Empty until the latest entry is seen to be applied. */
  private OptionalLong restUntilNanos = OptionalLong.empty();

  /** The term in which reads have begun to wait; 0 if none has. */
  private long waitTerm;

  private long waitUntilNanos;

  private record Proposed(LogPosition position, long dateMillis, long atNanos) {}

  DateSchedule(KeyValueMachine machine, RaftCore core, Clock clock) {
    this.machine = machine;
    this.core = core;
    this.clock = clock;
  }

  /** The deadlines in a backup are dates, so the time of a loading shard has to be the date. */
  boolean approachesDate() {
    return machine.shardState().filter(state -> state.settings().loading()).isPresent();
  }

  /** Whether the date has to be logged before a write with this stamp. */
  boolean isOutdated(long stampMillis) {
    // A leader that has yet to apply the beginning of its shard has no state, and may serve.
    if (!machine.shardState().map(ShardState::isServing).orElse(true)) {
      return false;
    }
    if (isUnderWay()) { // the shard's time may stand still until that entry is applied
      return hasDriftedFrom(latest.orElseThrow().dateMillis());
    }
    // The time of a shard that was never written is the date, and so shows no step back.
    boolean mayHideStep = stampMillis < 0;
    return machine.time().isDatedIn(core.term()) && !mayHideStep
        ? hasDriftedFrom(expectedDateMillis(stampMillis))
        : clock.agreedDate().isPresent();
  }

  /** Whether the date is worth an entry though nobody writes. */
  boolean isDue(LongSupplier stampMillis) {
    TimeState time = machine.time();
    boolean hasAgingRows = machine.removals().nextRemovalMillis() != StoredValue.NEVER;
    if (isUnderWay() || !isServing()) {
      return false;
    }
    if (!hasAgingRows && time.gaps().isEmpty()) {
      return machine.stampMillis() != 0 && mayMissStep(stampMillis);
    }
    boolean hasUselessGaps = !time.gaps().isEmpty() && !machine.removals().hasDeadlines();
    return time.nextToCount().isPresent() && hasRested()
        || hasUselessGaps && clock.agreedDate().isPresent()
        || isOutdated(stampMillis.getAsLong());
  }

  /**
   * A shard without deadlines logs each step too, because its next write may set one. A leader that
   * has restarted can see a step only after it has logged a date itself.
   */
  private boolean mayMissStep(LongSupplier stampMillis) {
    return machine.time().isDatedIn(core.term())
        ? Math.abs(clock.wallMillis() - expectedDateMillis(stampMillis.getAsLong()))
            > StepBack.PAUSE_MILLIS_MAX
        : clock.agreedDate().isPresent();
  }

  /**
   * The least that the shard's time is now, by the date that its present leader has logged. Empty
   * while that isn't known.
   */
  OptionalLong leastStampMillis() {
    TimeState time = machine.time();
    return time.isDatedIn(core.term())
            && core.applied() == core.commit()
            && clock.agreedDate().isPresent()
        ? OptionalLong.of(
            clock.wallMillis() - time.date().orElseThrow().aheadMillis() - DRIFT_MILLIS_MAX)
        : OptionalLong.empty();
  }

  private long expectedDateMillis(long stampMillis) {
    return Math.abs(stampMillis) + machine.time().date().orElseThrow().aheadMillis();
  }

  byte[] command() {
    Optional<AgreedDate> date = clock.agreedDate();
    return date.isPresent()
        ? new TimeCommand.LogDateWithHistory(date.get(), ROWS.get()).encode()
        : new TimeCommand.LogDate(date, ROWS.get()).encode();
  }

  void proposed(LogPosition position) {
    latest = Optional.of(new Proposed(position, clock.wallMillis(), clock.nanos()));
    restUntilNanos = OptionalLong.empty();
  }

  /**
   * Whether this replica may have keys whose TTL has ended in a gap that is about to be measured.
   * No read waits for a gap that is being counted, because that may take minutes.
   */
  boolean mayHaveOverdueKeys() {
    TimeState time = machine.time();
    return machine.removals().hasDeadlines()
        && !time.isDatedIn(core.term())
        && time.mayHavePassed(earliestDeadlineMillis(), clock.wallMillis());
  }

  /** Whether reads wait although their read index is applied. */
  boolean delaysReads() {
    if (!mayHaveOverdueKeys()) {
      waitTerm = 0;
      return false;
    }
    if (waitTerm != core.term()) {
      waitTerm = core.term();
      waitUntilNanos = clock.nanos() + READ_WAIT_NANOS_MAX;
    }
    return clock.nanos() - waitUntilNanos < 0;
  }

  /** A frozen shard doesn't look for it, and may serve again before a granted read has run. */
  private long earliestDeadlineMillis() {
    return isServing() ? machine.removals().nextExpiryMillis() : machine.stampMillis();
  }

  /**
   * After each step of counting a gap, clients have the shard for as long as the step has taken.
   */
  private boolean hasRested() {
    long now = clock.nanos();
    if (restUntilNanos.isEmpty()) {
      long took = latest.map(step -> now - step.atNanos()).orElse(0L);
      restUntilNanos = OptionalLong.of(now + Math.min(took, REST_NANOS_MAX));
    }
    return now - restUntilNanos.getAsLong() >= 0;
  }

  private boolean isServing() {
    return machine.shardState().filter(ShardState::isServing).isPresent();
  }

  private boolean isUnderWay() {
    return latest.isPresent()
        && latest.get().position().term() == core.term()
        && latest.get().position().index() > core.applied();
  }

  private boolean hasDriftedFrom(long expectedDateMillis) {
    return Math.abs(clock.wallMillis() - expectedDateMillis) > DRIFT_MILLIS_MAX;
  }
}
