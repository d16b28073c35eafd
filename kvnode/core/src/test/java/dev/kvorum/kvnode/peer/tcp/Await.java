package dev.kvorum.kvnode.peer.tcp;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition, with a timeout that is long enough for a busy machine. */
final class Await {

  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private Await() {}

  static void until(String claim, BooleanSupplier condition) {
    long deadline = System.nanoTime() + DEADLINE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("has not come true: " + claim);
      }
      LockSupport.parkNanos(500_000);
    }
  }
}
