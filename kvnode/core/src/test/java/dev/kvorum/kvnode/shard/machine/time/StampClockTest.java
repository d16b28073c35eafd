package dev.kvorum.kvnode.shard.machine.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** safety rule 24. */
class StampClockTest {

  private static final long MILLI = 1_000_000;
  private static final long WALL = 1_700_000_000_000L;
  private static final long YEAR = Duration.ofDays(365).toMillis();

  private final StampClock stampClock = new StampClock();

  @Test
  void theFirstStampOfAShardIsTheWallClock() {
    assertEquals(WALL, StampClock.after(0, stampClock.next(WALL, 5 * MILLI)));
  }

  @Test
  void aClockThatObservedNoStampDoesNotAdvanceShardTime() {
    assertEquals(WALL, StampClock.after(WALL, stampClock.next(WALL + YEAR, 5 * MILLI)));
    assertEquals(
        WALL, StampClock.after(WALL, stampClock.next(WALL + YEAR, 900 * MILLI)), "nor later");
    stampClock.observe(WALL, 1_000 * MILLI);
    assertEquals(WALL + 11, StampClock.after(WALL, stampClock.next(WALL + YEAR, 1_010 * MILLI)));
  }

  @Test
  void aStampThatFallsMovesNoTime() {
    assertEquals(WALL, StampClock.after(WALL, WALL - 1));
    assertEquals(WALL + 1, StampClock.after(WALL, WALL + 1));
  }

  @Test
  void aClockAYearAheadGainsATenthOfTheTime() {
    stampClock.observe(WALL, 0);
    assertEquals(WALL + 1_100, stampClock.next(WALL + YEAR, 1_000 * MILLI));
    assertEquals(WALL + 2_200, stampClock.next(WALL + YEAR, 2_000 * MILLI));
  }

  @Test
  void aClockThatFallsBackSlowsTimeByATenth() {
    stampClock.observe(WALL, 0);
    assertEquals(WALL + 900, stampClock.next(WALL - YEAR, 1_000 * MILLI));
    assertEquals(WALL + 1_350, stampClock.next(WALL - YEAR, 1_500 * MILLI));
  }

  @Test
  void timeWithoutALeaderIsLeftOutUpToTenSeconds() {
    stampClock.observe(WALL, 0);
    stampClock.beginTerm(700 * MILLI, 1_000 * MILLI);
    assertEquals(WALL + 300, stampClock.next(WALL + 300, 1_000 * MILLI));
    stampClock.beginTerm(3_600_000 * MILLI, 3_600_000 * MILLI);
    assertEquals(
        WALL + 3_589_300, stampClock.next(WALL + 3_589_300, 3_600_000 * MILLI), "but no hour");
  }

  /** The counted time runs a tenth faster, since the shard is then behind the wall clock. */
  @ParameterizedTest
  @CsvSource({"9999, 0", "10000, 0", "10001, 1", "42000, 35200"})
  void onlyTheTimeBeyondTenSecondsWithoutALeaderCounts(long leaderlessMillis, long countedMillis) {
    long nanos = leaderlessMillis * MILLI;
    stampClock.observe(WALL, 0);
    stampClock.beginTerm(nanos, nanos);
    assertEquals(WALL + countedMillis, stampClock.next(WALL + leaderlessMillis, nanos));
  }

  @Test
  void aReelectedLeaderContinuesFromTheLastObservedStamp() {
    stampClock.observe(WALL, 0);
    stampClock.next(WALL + 9_000, 9_000 * MILLI); // in no entry: it has lost its majority
    stampClock.observe(WALL + 1_000, 10_000 * MILLI);
    stampClock.beginTerm(0, 10_500 * MILLI);
    assertEquals(WALL + 1_500, stampClock.next(WALL + 1_500, 10_500 * MILLI));
  }

  @Test
  void manyCallsInAMillisecondDoNotSlowTimeDown() {
    stampClock.observe(WALL, 0);
    long last = 0;
    for (long nanos = 0; nanos <= 1_000 * MILLI; nanos += 700_000) {
      last = stampClock.next(WALL + nanos / MILLI, nanos);
    }
    assertTrue(last >= WALL + 999, "a second made " + (last - WALL) + " ms");
  }

  @Test
  void aNewLeaderContinuesFromTheOldLeadersStamp() {
    stampClock.observe(WALL + YEAR, 10 * MILLI); // the previous leader's clock was ahead
    assertEquals(WALL + YEAR, stampClock.next(WALL, 10 * MILLI));
    assertEquals(WALL + YEAR + 450, stampClock.next(WALL, 510 * MILLI));
  }

  @Test
  void aLateEntryOfAnOlderStampChangesNothing() {
    stampClock.observe(WALL, 0);
    stampClock.observe(WALL - 5, 100 * MILLI);
    assertEquals(WALL + 100, stampClock.next(WALL + 100, 100 * MILLI));
  }

  @Test
  void stampsNeverFallAndRunATenthTooFastOrTooSlowAtMost() {
    for (long seed = 0; seed < 200; seed++) {
      var random = new SplittableRandom(seed);
      var any = new StampClock();
      long nanos = random.nextLong(-1_000 * MILLI, 1_000 * MILLI);
      any.observe(WALL, nanos);
      long begin = nanos;
      long last = WALL;
      for (int i = 0; i < 200; i++) {
        nanos += random.nextLong(20 * MILLI);
        long stamp = any.next(WALL + random.nextLong(-YEAR, YEAR), nanos);
        assertTrue(stamp >= last, "seed " + seed);
        long passed = (nanos - begin) / MILLI;
        assertTrue(stamp - WALL <= 1.1 * passed + 1, "seed " + seed);
        assertTrue(stamp - WALL >= 0.9 * passed - 1, "seed " + seed);
        last = stamp;
      }
    }
  }
}
