package dev.kvorum.kvnode.standby;

import dev.kvorum.kvnode.shard.replica.WriteHold;
import java.time.Duration;

/**
 * Chooses the time from one cut of the source to the next. The lag is this time, and that of a
 * round.
 */
final class CutPeriod {
  static final Duration MIN = Duration.ofSeconds(3);

  /**
   * Even cuts that pause the writes for as long as they may then take only a twentieth of the time.
   */
  static final Duration MAX = Duration.ofSeconds(10);

  private static final long PAUSES_MIN = MAX.toNanos() / WriteHold.NANOS_MAX;

  /** The period is so many times the usual pause, so that the source's p99 stays as it is. */
  private static final int USUAL_PAUSES = 256;

  private Duration lastPause = Duration.ZERO;

  /** One slow cut, as in a garbage collection, doesn't count as usual. */
  Duration after(Duration pause) {
    long usualNanos = Math.min(pause.toNanos(), lastPause.toNanos());
    lastPause = pause;
    long nanos = Math.max(USUAL_PAUSES * usualNanos, PAUSES_MIN * pause.toNanos());
    return Duration.ofNanos(Math.clamp(nanos, MIN.toNanos(), MAX.toNanos()));
  }
}
