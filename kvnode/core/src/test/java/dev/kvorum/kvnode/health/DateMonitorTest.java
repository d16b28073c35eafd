package dev.kvorum.kvnode.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.clock.DateReport;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This node is the first of three. */
class DateMonitorTest {
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final List<Long> NODES = List.of(1L, 2L, 3L);

  private final FakeClock trueTime = new FakeClock();
  private final FakeClock own = new FakeClock();
  private final ClusterClock clock = new ClusterClock(own, 1, ClusterClock.DEFAULT_OUTAGE_LIMIT);
  private final EventLog log = new EventLog(clock, new ClusterMap());
  private final DateMonitor monitor = new DateMonitor(clock, log);

  @ParameterizedTest
  @ValueSource(longs = {-1_700_000_000_000L, -2_001, 2_001, 8_700_000_000_000L})
  void aWrongDateIsLoggedOnceAndEndsWithItsCorrection(long ahead) {
    own.jumpMillis(ahead);
    passAMinute(0, 0);
    assertEquals(new TimeStatus.OwnDate(own.wallMillis(), ahead, true, false), monitor.ownDate());
    own.jumpMillis(-ahead);
    assertEquals(new TimeStatus.OwnDate(own.wallMillis(), 0, false, false), monitor.ownDate());
    passAMinute(0, 0);
    assertEquals(List.of("wrong-date millis=" + ahead), events());
  }

  @Test
  void silentNodesSmallDifferencesAndTheWrongDateOfAnotherNodeAreNoFinding() {
    passAMinute();
    passAMinute(0);
    passAMinute(0, DAY);
    passAMinute(2_000, 2_000);
    own.jumpMillis(DAY);
    passAMinute();
    assertEquals(List.of(), events());
  }

  @ParameterizedTest
  @ValueSource(ints = {-30, 30})
  void aJumpOfAllClocksIsNoFinding(int days) {
    passAMinute(0, 0);
    own.jumpMillis(days * DAY);
    passAMinute(days * DAY, days * DAY);
    assertEquals(List.of(), events());
  }

  @Test
  void aNodeWithoutAClusterHasNoFinding() {
    clock.compare(List.of());
    own.passMillis(60_000);
    monitor.check(0);
    assertEquals(List.of(), events());
  }

  @Test
  void twoNodesThatDifferDisputeTheDateUntilTheThirdIsBack() {
    passAMinute(-DAY);
    assertTrue(monitor.ownDate().disputed());
    passAMinute(-DAY, 0);
    assertFalse(monitor.ownDate().disputed());
    assertEquals(List.of("no-agreed-date"), events());
  }

  @Test
  void anImplausibleDateIsDisputedThoughAllNodesHaveIt() {
    long to1970 = -own.wallMillis();
    own.jumpMillis(to1970);
    passAMinute(to1970, to1970);
    assertTrue(monitor.ownDate().disputed());
  }

  /**
   * @param othersAhead how far the clock of each other node that answers is from the true date
   */
  private void passAMinute(long... othersAhead) {
    for (int second = 0; second < 60; second++) {
      trueTime.passMillis(1_000);
      own.passMillis(1_000);
      for (int i = 0; i < othersAhead.length; i++) {
        var report =
            new DateReport(
                trueTime.wallMillis() + othersAhead[i], OptionalLong.empty(), DateJumps.NONE);
        clock.heard(NODES.get(i + 1), report, own.nanos());
      }
      clock.compare(NODES);
      monitor.check(NODES.size());
    }
  }

  private List<String> events() {
    return log.recent().after(0).stream()
        .map(event -> (event.kind() + " " + event.fields()).strip())
        .toList();
  }
}
