package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.entry.CommandCodec;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * When a leader proposes to remove expired keys and old changes: as soon as the first are due, one
 * command at a time, with a rest after each that is as long. Also now and then before: only an
 * entry keeps the shard's time, which goes back to the last one when its replicas restart.
 */
final class ExpirySchedule {

  /** Rows of the expiry index that one command looks at: a millisecond, for which writes wait. */
  private static final StepSize ROWS = new StepSize("rows of an expiry", 100, 2);

  /** When keys expire faster than they are removed. */
  private static final StepSize ROWS_WHEN_LATE = new StepSize("rows of a late expiry", 500, 2);

  private static final long LATE_MILLIS = Duration.ofMinutes(1).toMillis();

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

  /** A restart prolongs a life by this part of its rest at most, within 10 s and an hour. */
  private static final int UNLOGGED_PART = 10;

  private static final long UNLOGGED_MILLIS_MIN = Duration.ofSeconds(10).toMillis();

  /** A command may have waited for a majority. */
  private static final long REST_NANOS_MAX = Duration.ofMillis(500).toNanos();

  /** Idempotency records are dropped this late, so that one command drops many. */
  private static final long CLEANUP_DELAY_MILLIS = 1_000;

  private final KeyValueMachine machine;
  private long begunNanos;
  private long restUntilNanos;
  private boolean isUnderWay;

  ExpirySchedule(KeyValueMachine machine, long nowNanos) {

    this.machine = machine;
    begunNanos = nowNanos;
    restUntilNanos = nowNanos;
  }

  boolean hasWork() {
    return nextMillis() != StoredValue.NEVER;
  }

  /**
   * @param stampMillis that an entry would get now
   */
  boolean isDue(long stampMillis, long nowNanos) {
    return !isUnderWay && nowNanos - dueNanos(stampMillis, nowNanos) >= 0;
  }

  byte[] command(long stampMillis) {
    return CommandCodec.cleanUp(rows(stampMillis));
  }

  private long nextMillis() {
    long cleanup = machine.removals().nextCleanupMillis();
    return cleanup != StoredValue.NEVER
        ? Math.min(machine.removals().nextRemovalMillis(), cleanup + CLEANUP_DELAY_MILLIS)
        : machine.removals().nextRemovalMillis();
  }

  /** How many rows a command with this stamp looks at. */
  private int rows(long stampMillis) {
    return stampMillis - LATE_MILLIS > machine.removals().nextRemovalMillis()
        ? ROWS_WHEN_LATE.get()
        : ROWS.get();
  }

  void begin(long nowNanos) {
    isUnderWay = true;
    begunNanos = nowNanos;
  }

  void end(long nowNanos) {
    isUnderWay = false;
    restUntilNanos = nowNanos + Math.min(nowNanos - begunNanos, REST_NANOS_MAX);
  }

  /** The next time to look, if {@link #hasWork}; empty while a command is under way. */
  OptionalLong nextNanos(long stampMillis, long nowNanos) {
    return isUnderWay ? OptionalLong.empty() : OptionalLong.of(dueNanos(stampMillis, nowNanos));
  }

  private long dueNanos(long stampMillis, long nowNanos) {
    long unloggedMillis =
        Math.clamp(
            (machine.removals().nextExpiryMillis() - Math.max(0, stampMillis)) / UNLOGGED_PART,
            UNLOGGED_MILLIS_MIN,
            HOUR_MILLIS);
    long untilLogged = Math.max(0, begunNanos + unloggedMillis * NANOS_PER_MILLI - nowNanos);
    long untilExpiry = Math.clamp(nextMillis() - stampMillis, 0, HOUR_MILLIS) * NANOS_PER_MILLI;
    long untilRested = Math.max(0, restUntilNanos - nowNanos);
    return nowNanos + Math.max(untilRested, Math.min(untilLogged, untilExpiry));
  }
}
