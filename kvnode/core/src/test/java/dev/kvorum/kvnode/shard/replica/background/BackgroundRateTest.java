package dev.kvorum.kvnode.shard.replica.background;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class BackgroundRateTest {

  private static final long MILLI = 1_000_000;

  @Test
  void withoutARateAThreadRestsAsLongAsItHasWorked() {
    var rate = new BackgroundRate(OptionalLong.empty(), 0);
    assertEquals(3 * MILLI, rate.restNanos(1 << 20, 3 * MILLI, 3 * MILLI));
    assertEquals(500 * MILLI, rate.restNanos(1, 9_000 * MILLI, 10_000 * MILLI));
  }

  @Test
  void theStepsOfAllThreadsShareTheRate() {
    var rate = new BackgroundRate(OptionalLong.of(1_000), 0);
    assertEquals(90 * MILLI, rate.restNanos(100, 10 * MILLI, 10 * MILLI));
    assertEquals(190 * MILLI, rate.restNanos(100, 10 * MILLI, 10 * MILLI), "another thread");
  }

  @Test
  void neitherAPauseNorASlowStepEarnsABurst() {
    var rate = new BackgroundRate(OptionalLong.of(1_000), 0);
    assertEquals(0, rate.restNanos(100, 5_000 * MILLI, 60_000 * MILLI));
    assertEquals(100 * MILLI, rate.restNanos(100, 0, 60_000 * MILLI));
  }
}
