package dev.kvorum.kvnode.log;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Wakes the sleeping writer; costs only a volatile read while it is awake.
 *
 * <p>No wakeup is lost: a producer first adds its item and then reads {@code waiting}; the writer
 * first sets {@code waiting} and then checks for items.
 */
final class WriterWakeup {

  private volatile boolean waiting;
  private volatile Thread sleeper = Thread.currentThread();

  void wake() {
    if (waiting) {
      LockSupport.unpark(sleeper);
    }
  }

  /**
   * Sleeps until {@link #wake} or the timeout, unless there is work; may return early.
   *
   * @param maxNanos 0 for no limit
   */
  void await(BooleanSupplier idle, long maxNanos) {
    sleeper = Thread.currentThread();
    waiting = true;
    if (idle.getAsBoolean()) {
      if (maxNanos > 0) {
        LockSupport.parkNanos(this, maxNanos);
      } else {
        LockSupport.park(this);
      }
    }
    waiting = false;
  }
}
