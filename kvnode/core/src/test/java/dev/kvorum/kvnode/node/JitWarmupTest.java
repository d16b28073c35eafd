package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class JitWarmupTest {

  private static final long SECOND = 1_000_000_000;

  private long compiled;
  private final JitWarmup warmup = new JitWarmup(() -> compiled, 0);

  @Test
  void aNodeIsWarmOnceItsCompilersRest() {
    compiled = 3 * SECOND;
    assertTrue(warmup.isUnderWay(6 * SECOND));
    compiled += SECOND / 10;
    assertTrue(warmup.isUnderWay(7 * SECOND));
    assertFalse(warmup.isUnderWay(11 * SECOND));
  }

  @Test
  void aNodeThatNeverEndsCompilingLeadsAfterTwoMinutes() {
    compiled = 100 * SECOND;
    assertTrue(warmup.isUnderWay(119 * SECOND));
    assertFalse(warmup.isUnderWay(120 * SECOND));
  }
}
