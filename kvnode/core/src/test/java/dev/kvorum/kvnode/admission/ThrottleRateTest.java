package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.FakeClock;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users send requests of 1 MiB to a node whose threads wait once it gets more than it can do. */
class ThrottleRateTest {
  private static final int MIB = 1 << 20;

  private final FakeClock clock = new FakeClock();
  private final ThrottleRate rate = new ThrottleRate();
  private final UserLoad noisy = new UserLoad(clock);
  private final UserLoad quiet = new UserLoad(clock);

  @ParameterizedTest
  @ValueSource(ints = {30, 100, 400})
  void aFloodGetsMostOfWhatTheNodeCanDo(int capacity) {
    flood(List.of(noisy, quiet), List.of(), capacity);

    int served = flood(List.of(noisy, quiet), List.of(), capacity);

    assertTrue(served > 0.65 * capacity && served <= 1.1 * capacity, served + " a second");
    assertFalse(quiet.isThrottled());
  }

  @Test
  void aFloodKeepsTheLowestRateAndIsFreedWhenTheOverloadEnds() {
    flood(List.of(noisy, quiet), List.of(), -1);
    assertEquals(4, flood(List.of(noisy, quiet), List.of(), -1));

    flood(List.of(noisy, quiet), List.of(), 2_000);

    assertFalse(noisy.isThrottled());
  }

  @Test
  void onlyAUserOfKeysMakesOthersWait() {
    assertEquals(1_000, flood(List.of(noisy), List.of(quiet), 30));
    assertTrue(flood(List.of(quiet), List.of(noisy), 30) < 100);
  }

  @ParameterizedTest
  @CsvSource({"16, 1", "54, 1", "230, 4", "467, 7", "8000, 7"})
  void aThrottledUserHasFewerRefusedBodiesReadOnASmallerHeap(long heapMebibytes, int read) {
    IntPredicate isRead = _ -> noisy.mayDiscard(8 * MIB, heapMebibytes * MIB);
    assertEquals(100, IntStream.range(0, 100).filter(isRead).count());

    flood(List.of(noisy, quiet), List.of(), -1);

    assertEquals(read, IntStream.range(0, 100).filter(isRead).count());
  }

  @Test
  void aRequestWaitsForTheDebtUnlessItsTimeIsShorter() {
    var load =
        new UserLoad(
            new Clock() {
              @Override
              public long nanos() {
                return clock.nanos();
              }

              @Override
              public long wallMillis() {
                return clock.wallMillis();
              }

              @Override
              public void parkNanos(Object blocker, long nanos) {
                clock.passMillis(1);
              }
            });
    load.charge(100 * MIB);
    load.endPeriod();
    load.limitTo(MIB);
    load.charge(MIB);
    LongFunction<Optional<Long>> waitedMillis =
        max -> load.serve(0, () -> max * FakeClock.MILLI, nanos -> nanos / FakeClock.MILLI);
    assertFalse(load.hasWaitedLately());

    assertEquals(Optional.empty(), waitedMillis.apply(300));
    assertEquals(Optional.of(700L), waitedMillis.apply(2_000));
    assertTrue(load.hasWaitedLately());
  }

  /** Offers 1,000 requests a second for 20 s, and returns how many a second were served. */
  private int flood(List<UserLoad> ofKeys, List<UserLoad> ofReports, int capacity) {
    int all = 0;
    for (int period = 0; period < 200; period++) {
      int served = 0;
      for (int milli = 0; milli < 100; milli++) {
        served += noisy.serve(MIB, () -> 0, _ -> 1).orElse(0);
        clock.passMillis(1);
      }
      assertTrue(quiet.serve(100, () -> 0, _ -> 1).isPresent());
      noisy.endPeriod();
      quiet.endPeriod();
      rate.adjust(ofKeys, ofReports, 10 * served > capacity ? 20 * FakeClock.MILLI : 0);
      all += served;
    }
    return Math.round(all / 20f);
  }
}
