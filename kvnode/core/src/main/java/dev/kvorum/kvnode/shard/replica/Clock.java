package dev.kvorum.kvnode.shard.replica;

import java.util.concurrent.locks.LockSupport;

/** Time as a node sees it; the simulation has its own. */
public interface Clock {

  /** Monotonic. */
  long nanos();

  /** Milliseconds since the epoch; may jump. */
  long wallMillis();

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
      };
}
