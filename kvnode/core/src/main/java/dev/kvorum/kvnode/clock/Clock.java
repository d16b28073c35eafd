package dev.kvorum.kvnode.clock;

import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Time as a node sees it; the simulation has its own. */
public interface Clock {

  /** Monotonic. */
  long nanos();

  /**
   * Milliseconds since the epoch; may jump. In a node, this is the date of a majority of the nodes
   * as far as that is known.
   */
  long wallMillis();

  /** The date of this machine, whatever the other nodes have. It must not become durable. */
  default long ownWallMillis() {
    return wallMillis();
  }

  /** Grows by the length of each sleep of the machine. The system's clock is slow to read it. */
  default long sleptNanos() {
    return 0;
  }

  default TimeAway away() {
    return TimeAway.NONE;
  }

  /** The time since a reading of {@link #nanos}, with the time that this clock has missed. */
  default long nanosSince(long nanos) {
    return nanos() - nanos + away().missedSince(nanos);
  }

  /** The date, if a majority of the nodes has just confirmed it. */
  default Optional<AgreedDate> agreedDate() {
    return Optional.empty();
  }

  /** Whether {@link #wallMillis} may be the date of a minority, as no agreed one was known yet. */
  default boolean isDateGuessed() {
    return true;
  }

  /**
   * The dates of the nodes in rising order, while the date is guessed and they are far apart.
   * Otherwise the list is empty.
   */
  default List<Long> conflictingDates() {
    return List.of();
  }

  /** As {@link LockSupport#parkNanos(Object, long)}, by this clock. */
  default void parkNanos(Object blocker, long nanos) {
    LockSupport.parkNanos(blocker, nanos);
  }

  /** Waits for the whole time, though a late reply may unpark the thread. */
  default void sleepNanos(Object blocker, long nanos) {
    long until = nanos() + nanos;
    for (long left = nanos;
        left > 0 && !Thread.currentThread().isInterrupted();
        left = until - nanos()) {
      parkNanos(blocker, left);
    }
  }

  Clock SYSTEM =
      new Clock() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis();
        }

        @Override
        public long sleptNanos() {
          return SystemSleep.OF_MACHINE.nanos();
        }
      };
}
