package dev.kvorum.client.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SilencesTest {
  private static final InetSocketAddress NODE = InetSocketAddress.createUnresolved("node", 1);
  private static final long TICK_NANOS = 100_000_000;

  /** The twin counts the ticks of 100 ms in which somebody has waited. */
  @Test
  void anAddressIsAvoidedFromOneSecondOfWaitingUntilTenSecondsAfterTheLastWait() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new SplittableRandom(seed);
      var nanos = new AtomicLong(random.nextLong());
      var silences = new Silences(nanos::get);
      int waits = 0;
      int waitedTicks = 0;
      int idleTicks = 0;
      for (int step = 0; step < 500; step++) {
        int choice = random.nextInt(10);
        if (choice < 2) {
          silences.beginWait(NODE);
          waits++;
          idleTicks = 0;
        } else if (choice < 6 && waits > 0) {
          if (choice == 2) {
            silences.answered(NODE);
            waitedTicks = 0;
          }
          silences.endWait(NODE);
          waits--;
        } else {
          int ticks = random.nextInt(waits > 0 ? 5 : 60);
          nanos.addAndGet(ticks * TICK_NANOS);
          waitedTicks += waits > 0 ? ticks : 0;
          idleTicks += waits > 0 ? 0 : ticks;
        }
        assertEquals(
            waitedTicks >= 10 && idleTicks < 100, silences.avoidedNanos(NODE) > 0, "seed " + seed);
      }
    }
  }
}
