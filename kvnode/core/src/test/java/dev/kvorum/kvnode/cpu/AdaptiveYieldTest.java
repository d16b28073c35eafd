package dev.kvorum.kvnode.cpu;

import static dev.kvorum.kvnode.cpu.AdaptiveYield.PAUSE_NANOS;
import static dev.kvorum.kvnode.cpu.AdaptiveYield.SLOW_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AdaptiveYieldTest {

  private long now = -1_000_000_000;
  private long yieldNanos;
  private int yields;
  private int batchSize = AdaptiveYield.LARGE_BATCH;
  private final AdaptiveYield adaptive =
      new AdaptiveYield(
          () -> now,
          () -> {
            yields++;
            now += yieldNanos;
          });

  @Test
  void oneLongYieldAmongQuickOnesStopsNone() {
    assertEquals(100, yieldsOf(100, SLOW_NANOS / 4));
    assertEquals(1, yieldsOf(1, 100 * SLOW_NANOS));
    assertEquals(100, yieldsOf(100, SLOW_NANOS / 4));
  }

  @Test
  void slowYieldsAreRareUntilTheyAreQuickAgain() {
    int first = yieldsOf(100, 2 * SLOW_NANOS);
    assertTrue(first < 10, first + " yields");
    now += PAUSE_NANOS;
    assertEquals(1, yieldsOf(100, 2 * PAUSE_NANOS));

    for (int pause = 0; pause < 5; pause++) {
      now += PAUSE_NANOS;
      yieldsOf(1, 0);
    }
    assertEquals(100, yieldsOf(100, 0));
  }

  @Test
  void aThreadYieldsOnlyForAWhileAfterALargeBatch() {
    batchSize = AdaptiveYield.LARGE_BATCH - 1;
    assertEquals(0, yieldsOf(100, 0));
    adaptive.noteBatch(AdaptiveYield.LARGE_BATCH);
    assertEquals(AdaptiveYield.YIELDS_AFTER_A_LARGE_BATCH, yieldsOf(100, 0));
  }

  private int yieldsOf(int calls, long nanosEach) {
    yields = 0;
    yieldNanos = nanosEach;
    for (int call = 0; call < calls; call++) {
      adaptive.noteBatch(batchSize);
      adaptive.run();
    }
    return yields;
  }
}
