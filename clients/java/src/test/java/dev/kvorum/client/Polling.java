package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for what another thread does, until the test's timeout interrupts the wait. */
final class Polling {
  private Polling() {}

  static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertFalse(Thread.interrupted(), "the test's time is over");
      LockSupport.parkNanos(1_000_000);
    }
  }
}
