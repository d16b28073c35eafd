package dev.kvorum.kvnode.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RequestScheduleTest {

  @Test
  void connectionsShareAConstantRateInTurnWhateverTheClockSays() {
    RequestSchedule first = RequestSchedule.constantRate(1_000, 1_000_000, 0, 2);
    RequestSchedule second = RequestSchedule.constantRate(1_000, 1_000_000, 1, 2);
    assertEquals(1_000, first.nextStartNanos());
    assertEquals(2_000, second.nextStartNanos());
    assertEquals(3_000, first.nextStartNanos());
    assertEquals(4_000, second.nextStartNanos());
  }

  @Test
  void oddIntervalsDoNotAddUpToAnotherRate() {
    RequestSchedule requestSchedule = RequestSchedule.constantRate(0, 3_000, 0, 1);
    long last = 0;
    for (int turn = 0; turn <= 3_000; turn++) {
      last = requestSchedule.nextStartNanos();
    }
    assertEquals(1_000_000_000L, last, 1);
  }
}
