package dev.kvorum.kvnode.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HybridClockTest {
  private static final long BEGIN_MILLIS = 1_800_000_000_000L;
  private static final long MILLI = 1_000_000;

  private final HybridClock clock = new HybridClock(0);

  private long millisAfter(long dateMillis, long nanos) {
    clock.observeDate(BEGIN_MILLIS + dateMillis, nanos);
    return Version.millisAt(clock.read(nanos)) - BEGIN_MILLIS;
  }

  @Test
  void itFollowsTheDate() {
    assertEquals(500, millisAfter(500, 500 * MILLI), 1);
    assertEquals(90_000, millisAfter(90_000, 90_000 * MILLI), 1);
  }

  @Test
  void behindTheDateItCatchesUpAtOnce() {
    assertEquals(0, millisAfter(0, 0));
    assertEquals(60_000, millisAfter(60_000, 1_000 * MILLI), 1);
  }

  @Test
  void aheadOfTheDateItRunsHalfAsFastAndNeverBack() {
    assertEquals(0, millisAfter(0, 0));
    assertEquals(500, millisAfter(-60_000, 1_000 * MILLI), 1);
    assertEquals(500, millisAfter(-60_000, 1_000 * MILLI), 1);
  }

  @Test
  void aNewTimeIsAboveAllThatItHasGivenAndSeen() {
    long last = 0;
    for (int i = 0; i < 1_000; i++) { // all in one moment
      long next = clock.next(0);
      assertTrue(next > last, next + " after " + last);
      last = next;
    }
    long other = Version.timeAt(BEGIN_MILLIS + 1_000_000);
    clock.observe(other, 0);
    assertTrue(clock.next(0) > other);
  }

  @Test
  void aVersionHasItsTimeAndItsNode() {
    long time = Version.timeAt(BEGIN_MILLIS) + 3;
    long version = Version.of(time, Version.NODE_NUMBER_MAX);
    assertEquals(time, Version.timeOf(version));
    assertEquals(BEGIN_MILLIS, Version.millisOf(version));
    assertTrue(Version.firstAt(BEGIN_MILLIS) < version);
    assertTrue(version < Version.firstAt(BEGIN_MILLIS + 1));
    assertTrue(Version.of(time, 1) != Version.of(time, 2));
  }

  @Test
  void nearTheEndOfTheRangeItOnlyCounts() {
    long late = Version.TIME_MAX - 1_000;
    clock.observe(late, 0);
    clock.observe(Version.TIME_MAX + 1, 0);
    assertEquals(late + 1, clock.next(3_600_000 * MILLI));
  }
}
