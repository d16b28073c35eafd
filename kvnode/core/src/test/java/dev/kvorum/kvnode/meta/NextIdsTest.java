package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NextIdsTest {
  private static final int LEVEL = ReplayLevels.DATED_VERSIONS;
  private static final long TODAY = 1_800_000_000_000L;
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long YEAR = 365 * DAY;
  private static final NextIds NEW = new NextIds(1, 1, 1);

  @ParameterizedTest
  @ValueSource(longs = {0, 86_400})
  void aThousandOpeningsADayStayWithinADayOfTheDateForACentury(long pauseMillis) {
    NextIds next = NEW;
    long end = TODAY + 100 * YEAR;
    for (long day = TODAY; day < end; day += DAY) {
      for (int i = 0; i < 1_000; i++) {
        next = next.openingAt(day + i * pauseMillis, LEVEL);
      }
    }
    assertTrue(next.version() < NEW.openingAt(end, LEVEL).version(), next.toString());
    assertTrue(next.version() < 1L << 53);
  }

  @Test
  void belowItsLevelAnOpeningIsThatOfEarlierReleases() {
    long first = TODAY / 1000 << 20;
    assertEquals(
        new NextIds(1, 1, 1, 0, first + (2L << 32) + 7, 0, 0),
        NEW.openingAt(TODAY, LEVEL - 1)
            .above(first + 7, TODAY, LEVEL - 1)
            .openingAt(TODAY + 1_000, LEVEL - 1)
            .afterLossAt(TODAY, LEVEL - 1));
  }

  /** Each keyspace is written 100,000 times a second, for between a millisecond and 200 days. */
  @Test
  void rulesA5AndD5_anOpeningIsAboveAllUsedVersionsUnderAnyDates() {
    for (int seed = 0; seed < 1_000; seed++) {
      var random = new SplittableRandom(seed);
      long now = TODAY;
      long error = 0;
      NextIds next = NEW.openingAt(now + random.nextLong(270) * YEAR, LEVEL - 1);
      for (int i = 0; i < 50; i++) {
        long lifeMillis = 1L << random.nextInt(35);
        long used = next.version() + 100 * lifeMillis;
        now += lifeMillis;
        if (random.nextInt(10) == 0) {
          error = random.nextBoolean() ? 0 : random.nextLong(-57, 270) * YEAR;
        }
        long date = now + error + random.nextLong(-5_000, 5_000);
        next = random.nextBoolean() ? next.openingAt(date, LEVEL) : next.afterLossAt(date, LEVEL);
        assertTrue(next.version() > used, "seed " + seed);
        assertTrue(next.version() < NextIds.restoredVersionMax(now), "seed " + seed);
      }
    }
  }

  @Test
  void theVersionsOfACenturyUnderAnEarlierReleaseCanBeRestored() {
    long version = NEW.openingAt(TODAY, LEVEL - 1).version() + (36_525_000L << 32);
    assertTrue(version < NextIds.restoredVersionMax(0));
  }

  @Test
  void aClusterThatHasRestoredTheHighestVersionCanRestoreItsOwnBackups() {
    NextIds next = NEW.above(NextIds.restoredVersionMax(TODAY), TODAY, LEVEL);
    for (long now = TODAY + 1_000; now < TODAY + DAY; now += 1_000) {
      next = next.openingAt(now, LEVEL);
      assertTrue(next.version() < NextIds.restoredVersionMax(now));
    }
  }
}
