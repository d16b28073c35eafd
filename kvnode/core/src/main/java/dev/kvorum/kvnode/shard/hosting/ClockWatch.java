package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.EventLog;
import java.time.Duration;

/**
 * Notices when the wall clock is set, by comparing it with the monotonic clock. Small corrections,
 * as NTP makes them all the time, don't count. Used on the replica thread.
 */
final class ClockWatch {

  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long JUMP_MILLIS = 1_000;

  private final Clock clock;
  private final EventLog log;
  private long nextCheck;

  /** The wall clock's lead over the monotonic clock at the last check. */
  private long leadMillis;

  ClockWatch(Clock clock, EventLog log) {
    this.clock = clock;
    this.log = log;
    nextCheck = clock.nanos() + CHECK_NANOS;
    leadMillis = leadMillis();
  }

  void tick(long nowNanos) {
    if (nowNanos - nextCheck < 0) {
      return;
    }
    nextCheck = nowNanos + CHECK_NANOS;
    long before = leadMillis;
    leadMillis = leadMillis();
    if (Math.abs(leadMillis - before) >= JUMP_MILLIS) {
      log.clockJump(leadMillis - before);
    }
  }

  private long leadMillis() {
    return clock.ownWallMillis() - clock.nanos() / 1_000_000;
  }
}
