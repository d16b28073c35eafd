package dev.kvorum.kvnode.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PagePaceTest {

  private static final long MILLI = 1_000_000;
  private static final long PAUSE = 25 * MILLI;

  private final PagePace pace = new PagePace(PAUSE, 0);

  @Test
  void rareChangesNeverWait() {
    for (long now = 0; now < 10_000 * MILLI; now += 5 * MILLI) {
      assertEquals(0, pace.pauseNanosAfter(1, 1, now));
    }
  }

  @ParameterizedTest
  @CsvSource({"50, 1", "1, 1000"})
  void manyChangesOrReceiversGetThePauseUntilTheLoadIsOver(int changes, int receivers) {
    long now = 0;
    int unpaused = 0;
    for (int page = 0; page < 1000; page++) {
      long pause = pace.pauseNanosAfter(changes, receivers, now);
      unpaused += pause == 0 ? 1 : 0;
      now += Math.max(MILLI, pause);
    }
    assertTrue(unpaused <= 2, unpaused + " pages without a pause");
    assertEquals(0, pace.pauseNanosAfter(1, 1, now + 200 * MILLI));
  }
}
