package dev.kvorum.kvnode;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition, with a timeout that is long enough for a busy machine. */
public final class Await {

  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private Await() {}

  public static void until(String claim, BooleanSupplier condition) {
    long deadline = System.nanoTime() + DEADLINE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("has not come true: " + claim);
      }
      LockSupport.parkNanos(500_000);
    }
  }

  public static void opened(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  public static void ended(Thread thread) {
    until(thread + " has ended", () -> !thread.isAlive());
  }
}
