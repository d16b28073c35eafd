package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StoredValue;
import dev.kvorum.kvnode.shard.machine.TimeCommand;
import dev.kvorum.kvnode.shard.machine.TimeState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * When a leader logs the date, and when reads wait for that (safety rule A25). Used on the replica
 * thread.
 */
final class DateSchedule {

  /** The date is logged again when it has drifted so far from the shard's time. */
  private static final long DRIFT_MILLIS_MAX = 500;

  /** Shorter than the default timeout: a shard serves even if no date is ever agreed. */
  private static final long READ_WAIT_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  private static final StepSize ROWS = new StepSize("rows of a gap", 500, 2);

  private final KeyValueMachine machine;
  private final RaftCore core;
  private final ClusterMap map;
  private final Clock clock;
  private Optional<Proposed> latest = Optional.empty();

  /** The term in which reads have begun to wait; 0 if none has. */
  private long waitTerm;

  private long waitUntilNanos;

  private record Proposed(LogPosition position, long dateMillis) {}

  DateSchedule(KeyValueMachine machine, RaftCore core, ReplicaContext context) {
    this.machine = machine;
    this.core = core;
    map = context.map();
    clock = context.clock();
  }

  /** A shard that has logged a date proves the level, even if this node's map is older. */
  boolean isAllowed() {
    return machine.time().date().isPresent() || map.allows(FeatureLevel.LOGGED_DATES);
  }

  /** The deadlines in a backup are dates, so the time of a loading shard has to be the date. */
  boolean approachesDate() {
    return !isAllowed()
        || machine.shardState().filter(state -> state.settings().loading()).isPresent();
  }

  /** Whether the date has to be logged before a write with this stamp. */
  boolean isOutdated(long stampMillis) {
    if (!isAllowed() || !machine.shardState().map(ShardState::isServing).orElse(true)) {
      return false;
    }
    if (isUnderWay()) { // the shard's time may stand still until that entry is applied
      return hasDriftedFrom(latest.orElseThrow().dateMillis());
    }
    TimeState time = machine.time();
    return time.isDatedIn(core.term())
        ? hasDriftedFrom(Math.abs(stampMillis) + time.date().orElseThrow().aheadMillis())
        : clock.agreedDate().isPresent();
  }

  /** Whether the date is worth an entry though nobody writes. */
  boolean isDue(LongSupplier stampMillis) {
    TimeState time = machine.time();
    boolean hasAgingRows = machine.nextRemovalMillis() != StoredValue.NEVER;
    if (!hasAgingRows && time.gaps().isEmpty() || isUnderWay() || !isServing()) {
      return false;
    }
    boolean hasUselessGaps = !time.gaps().isEmpty() && !machine.hasDeadlines();
    return time.nextToCount().isPresent()
        || hasUselessGaps && clock.agreedDate().isPresent()
        || isOutdated(stampMillis.getAsLong());
  }

  byte[] command() {
    return new TimeCommand.LogDate(clock.agreedDate(), ROWS.get()).encode();
  }

  void proposed(LogPosition position) {
    latest = Optional.of(new Proposed(position, clock.wallMillis()));
  }

  /** Whether this replica may have keys whose TTL has ended in a gap that is about to count. */
  boolean mayHaveOverdueKeys() {
    TimeState time = machine.time();
    return machine.nextExpiryMillis() != StoredValue.NEVER
        && (time.nextToCount().isPresent()
            || !time.isDatedIn(core.term())
                && time.mayHavePassed(machine.nextExpiryMillis(), clock.wallMillis()));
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
