package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs work on a replica's engine that may fail for now, and pauses between its attempts. Used in
 * the background.
 */
final class EngineAttempts {
  private static final System.Logger LOG = System.getLogger(EngineAttempts.class.getName());

  /** Each attempt to open a replica may fill the disk again. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

  private final Clock clock;
  private final Map<Long, Long> retryAtNanos = new HashMap<>();

  EngineAttempts(Clock clock) {
    this.clock = clock;
  }

  /**
   * Returns false if the work has to be repeated: the disk is full, or the engine is damaged or
   * still in use.
   */
  boolean run(long replica, Runnable work) {
    Long retryAt = retryAtNanos.get(replica);
    if (retryAt != null && clock.nanos() - retryAt < 0) {
      return false;
    }
    try {
      work.run();
      retryAtNanos.remove(replica);
      return true;
    } catch (EngineException e) {
      if (e.reason() != EngineException.Reason.CLOSED) {
        pause(replica, e);
      }
      return false;
    }
  }

  private void pause(long replica, EngineException e) {
    if (!e.isDamage()) {
      e.throwUnlessDiskFull();
    }
    retryAtNanos.put(replica, clock.nanos() + PAUSE_NANOS);
    LOG.log(
        System.Logger.Level.WARNING,
        "replica %d waits for %s: %s"
            .formatted(replica, e.isDiskFull() ? "disk space" : "its engine", e.getMessage()));
  }
}
