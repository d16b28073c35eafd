package dev.kvorum.kvnode.shard.replica.background;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ThrottleTest {

  private static final long MILLI = 1_000_000;

  private final Throttle throttle = new Throttle(9, 0);

  @Test
  void theFirstSliceNeedsNoRest() {
    assertTrue(throttle.isRested(0));
  }

  @Test
  void aSliceIsFollowedByARestOfSoManyTimesItsLength() {
    throttle.worked(10 * MILLI, 100 * MILLI);
    assertFalse(throttle.isRested(190 * MILLI - 1));
    assertTrue(throttle.isRested(190 * MILLI));
  }

  @Test
  void aSliceThatTookNoTimeIsFollowedByTheNext() {
    throttle.worked(0, 100 * MILLI);
    assertTrue(throttle.isRested(100 * MILLI));
  }

  @Test
  void aSliceThatWaitedLongForADiskStopsTheWorkForAMomentOnly() {
    throttle.worked(10_000 * MILLI, 0);
    assertFalse(throttle.isRested(500 * MILLI - 1));
    assertTrue(throttle.isRested(500 * MILLI));
  }
}
