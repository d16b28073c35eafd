package dev.kvorum.operator.live;

import dev.kvorum.operator.OutOfTime;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.opentest4j.AssertionFailedError;

/** Waits for a condition. */
final class Eventually {

  /** Long enough for a slow machine. */
  static final Duration LONG = Duration.ofMinutes(5);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private Eventually() {}

  /** Waits until the claim holds. After the deadline it fails, and shows the actual state. */
  static void that(String claim, Callable<Boolean> holds, Supplier<?> instead) {
    long end = System.nanoTime() + LONG.toNanos();
    while (!call(holds)) {
      if (System.nanoTime() > end) {
        throw new OutOfTime(
            "not within %d s: %s; but: %s".formatted(LONG.toSeconds(), claim, instead.get()));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean call(Callable<Boolean> holds) {
    try {
      return holds.call();
    } catch (Exception e) {
      throw new AssertionFailedError("could not check: " + e, e);
    }
  }
}
