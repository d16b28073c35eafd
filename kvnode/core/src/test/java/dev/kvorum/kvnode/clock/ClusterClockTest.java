package dev.kvorum.kvnode.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {

  private static final long DAY = Duration.ofDays(1).toMillis();

  private final FakeClock right = new FakeClock();
  private final FakeClock own = new FakeClock();
  private final ClusterClock clock = new ClusterClock(own, 0, ClusterClock.DEFAULT_OUTAGE_LIMIT);

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 7})
  void ruleA24_noMinorityMovesTheDateWhateverItsClocksSay(int nodes) {
    var random = new SplittableRandom(nodes);
    for (int round = 0; round < 200; round++) {
      long error = random.nextLong(-53 * 365 * DAY, 277 * 365 * DAY);
      long[] errors = new long[nodes];
      random.ints((nodes - 1) / 2, 0, nodes).forEach(node -> errors[node] = error);
      hear(nodes, errors);
      assertEquals(right.wallMillis(), clock.wallMillis());
      assertEquals(DateJumps.NONE, clock.agreedDate().orElseThrow().jumps());
    }
  }

  @Test
  void halfOfTheNodesAgreeOnNothingAndGuessTheEarlierDate() {
    hear(4, DAY, DAY, 0, 0);
    assertEquals(Optional.empty(), clock.agreedDate());
    assertTrue(clock.isDateGuessed());
    assertEquals(right.wallMillis(), clock.wallMillis());
  }

  @Test
  void datesConflictOnlyIfTheyAreFarApartAndNoMajorityIsKnown() {
    hear(3, 0, 5_000);
    assertEquals(List.of(), clock.conflictingDates());
    hear(3, 0, -DAY);
    assertEquals(List.of(right.wallMillis() - DAY, right.wallMillis()), clock.conflictingDates());
    hear(3, 0, -DAY, 5_000);
    assertEquals(List.of(), clock.conflictingDates());
    hear(3, 0, -DAY, 0);
    hear(3, 0, -DAY, DAY);
    assertEquals(List.of(), clock.conflictingDates());
  }

  @Test
  void aNodeThatIsCutOffCountsTheAgreedDateOnAndIgnoresItsOwnClock() {
    hear(3, 0, 0);
    pass(3_000);
    assertEquals(Optional.empty(), clock.agreedDate());
    hear(3, DAY);
    assertEquals(right.wallMillis(), clock.wallMillis());
    assertFalse(clock.isDateGuessed());
  }

  @Test
  void aNodeThatStartsAfterAJumpLearnsOfItFromOneThatRuns() {
    own.jumpMillis(DAY);
    var notYetNoticed =
        new DateReport(own.wallMillis(), OptionalLong.of(right.wallMillis()), DateJumps.NONE);
    clock.heard(1, notYetNoticed, own.nanos());
    clock.compare(List.of(0L, 1L, 2L));
    assertEquals(DAY, clock.agreedDate().orElseThrow().jumps().forwardSince(right.wallMillis()));
  }

  @Test
  void noJumpForwardIsForgottenAndOneThatWasTakenBackCancelsNoLaterOutage() {
    DateJumps takenBack = DateJumps.NONE.plus(465 * DAY, 365 * DAY).plus(101 * DAY, -365 * DAY);
    assertEquals(3_000, takenBack.plus(200 * DAY, 3_000).forwardSince(199 * DAY));

    var random = new SplittableRandom(1);
    for (int run = 0; run < 100; run++) {
      DateJumps jumps = DateJumps.NONE;
      Map<Long, Long> jumpedSince = new HashMap<>();
      for (long date = 0; jumpedSince.size() < 20; date += random.nextLong(DAY)) {
        long by = random.nextLong(-9 * DAY, 9 * DAY);
        jumpedSince.put(date, 0L);
        jumpedSince.replaceAll((_, sum) -> sum + by);
        date += by;
        jumps = jumps.plus(date, by);
        for (var logged : jumpedSince.entrySet()) {
          assertTrue(jumps.forwardSince(logged.getKey()) >= logged.getValue());
        }
      }
    }
  }

  @Test
  void theOnlyNodeOfAClusterAgreesOnAJumpBackAtOnce() {
    hear(1, 0);
    hear(1, -DAY);
    assertEquals(right.wallMillis() - DAY, clock.agreedDate().orElseThrow().millis());
  }

  @Test
  void aJumpBackIsAgreedOnlyWhenAllEarlierAnswersAreStale() {
    hear(3, 0, 0);
    for (int ping = 0; ping <= 6; ping++) {
      hear(3, -DAY, -DAY);
      assertEquals(Optional.empty(), clock.agreedDate());
    }
    hear(3, -DAY, -DAY);
    assertEquals(right.wallMillis() - DAY, clock.agreedDate().orElseThrow().millis());
  }

  /**
   * All clocks of this machine stand still, and its date is corrected before or after the pings. A
   * node that has just started has not yet agreed on a date.
   */
  @ParameterizedTest
  @MethodSource("allCombinations")
  void aPauseOfTheMachineCountsOnceThoughTwoSignsShowIt(
      boolean isCorrectedFirst, boolean hasAgreed, boolean haveOthersAgreed) {
    hear(3, new long[hasAgreed ? 3 : 1]);
    clock.away().tick(new EventLog(own, new ClusterMap()));
    long before = own.nanos();
    right.passMillis(35_000);
    if (isCorrectedFirst) {
      own.jumpMillis(35_000);
    }
    for (int node = 1; node < 3; node++) {
      long date = right.wallMillis();
      pass(1);
      OptionalLong expected = haveOthersAgreed ? OptionalLong.of(date) : OptionalLong.empty();
      clock.heard(node, new DateReport(date, expected, DateJumps.NONE), own.nanos());
      clock.compare(List.of(0L, 1L, 2L));
    }
    own.jumpMillis(right.wallMillis() - own.wallMillis());

    assertEquals(35e9, clock.away().missedSince(before), 1e7);
  }

  static Stream<Arguments> allCombinations() {
    return IntStream.range(0, 8)
        .mapToObj(i -> Arguments.of(i % 2 == 0, i / 2 % 2 == 0, i / 4 == 0));
  }

  /** The first nodes answer a ping, with clocks that are so far off. The first one is this node. */
  private void hear(int nodes, long... errors) {
    pass(500);
    own.jumpMillis(right.wallMillis() + errors[0] - own.wallMillis());
    for (int node = 1; node < errors.length; node++) {
      var report =
          new DateReport(right.wallMillis() + errors[node], OptionalLong.empty(), DateJumps.NONE);
      clock.heard(node, report, own.nanos());
    }
    clock.compare(LongStream.range(0, nodes).boxed().toList());
  }

  private void pass(long millis) {
    right.passMillis(millis);
    own.passMillis(millis);
  }
}
