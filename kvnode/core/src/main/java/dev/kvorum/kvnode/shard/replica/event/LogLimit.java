package dev.kvorum.kvnode.shard.replica.event;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * Limits the lines of each event, so that a node's death or a flapping network doesn't flood the
 * log: hundreds of shards may elect a leader at the same time. The first lines of a period are
 * written, and at its end the number of the others. Thread-safe.
 */
final class LogLimit {

  /** Lines of each event in a period. */
  static final int LINES_MAX = 10;

  static final Duration PERIOD = Duration.ofSeconds(10);

  private static final LogEvent[] EVENTS = LogEvent.values();

  private final System.Logger logger;
  private final int[] counts = new int[EVENTS.length];
  private long periodEnd;

  LogLimit(System.Logger logger, long nowNanos) {
    this.logger = logger;
    periodEnd = nowNanos + PERIOD.toNanos();
  }

  /**
   * @param parts of the line after the event, only asked for if it is written
   * @return whether it is written
   */
  boolean log(LogEvent event, long nowNanos, Supplier<String> parts) {
    boolean isWritten = logger.isLoggable(event.level()) && isWithinLimit(event, nowNanos);
    if (isWritten) {
      logger.log(event.level(), event.text() + parts.get());
    }
    return isWritten;
  }

  private synchronized boolean isWithinLimit(LogEvent event, long nowNanos) {
    tick(nowNanos);
    return ++counts[event.ordinal()] <= LINES_MAX;
  }

  /** Ends the period if it is over. */
  synchronized void tick(long nowNanos) {
    if (nowNanos - periodEnd < 0) {
      return;
    }
    periodEnd = nowNanos + PERIOD.toNanos();
    for (LogEvent event : EVENTS) {
      int leftOut = counts[event.ordinal()] - LINES_MAX;
      counts[event.ordinal()] = 0;
      if (leftOut > 0) {
        logger.log(event.level(), "lines left out count=" + leftOut + " event=" + event.kind());
      }
    }
  }
}
