package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.FakeClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WaitBudgetTest {
  private static final long MILLI = 1_000_000;

  private final FakeClock clock = new FakeClock();

  @Test
  void allWaitsTogetherTakeThreeQuartersOfTheTimeoutHoweverTheStagesDivideThem() {
    for (long timeout : new long[] {4, 400, 2_000, 5_000, 60_000}) {
      for (int entryStages = 0; entryStages <= 3; entryStages++) {
        for (int percent : new int[] {0, 50, 100}) {
          var budget = new WaitBudget(clock, () -> Duration.ofMillis(timeout));
          long waited = 0;
          for (int stage = 0; stage < entryStages; stage++) {
            long millis = budget.entryWaitMax().toMillis() * percent / 100;
            budget.count(() -> pass(millis));
            waited += millis;
            clock.passMillis(7_000); // A slow upload is no wait.
          }
          long deadline = clock.nanos() + (timeout - waited) * MILLI;

          assertEquals(
              timeout * 3 / 4, waited + (budget.untilNanos(deadline) - clock.nanos()) / MILLI);
        }
      }
    }
  }

  @Test
  void aSecondTryGetsNoNewBudget() {
    var budget = new WaitBudget(clock, () -> Duration.ofSeconds(4));
    long deadline = clock.nanos() + 4_000 * MILLI;
    long until = budget.untilNanos(deadline);

    clock.passMillis(2_000);

    assertEquals(until, budget.untilNanos(deadline));
  }

  @Test
  void anEntryStageRefusesAfterTwoSecondsHoweverLongTheTimeoutIs() {
    var budget = new WaitBudget(clock, () -> Duration.ofSeconds(60));

    assertEquals(Duration.ofSeconds(2), budget.entryWaitMax());
    assertEquals(Duration.ofMillis(750), budget.entryWaitMax(clock.nanos() + 1_000 * MILLI));
  }

  private boolean pass(long millis) {
    clock.passMillis(millis);
    return true;
  }
}
