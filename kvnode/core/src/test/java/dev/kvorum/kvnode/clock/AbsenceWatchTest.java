package dev.kvorum.kvnode.clock;

import static dev.kvorum.kvnode.clock.FakeClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AbsenceWatchTest {

  private final FakeClock clock = new FakeClock();
  private final AbsenceWatch watch = new AbsenceWatch(clock, () -> 0);
  private final EventLog events = new EventLog(clock, new ClusterMap());
  @AutoClose private final CapturedLog logged = new CapturedLog(EventLog.class.getName());

  @BeforeEach
  void start() {
    run(5_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pause", "sleep", "date", "peer"})
  void eachSignOfALongAbsenceDropsTheWritesThatMayHaveWaited(String sign) {
    long connected = clock.nanos();
    leave(sign, 61_000);
    assertTrue(watch.dropsWritesOf(clock.nanos()), "before the next tick");
    assertEquals(sign.equals("pause") ? 0 : 61_000 * MILLI, watch.missedSince(connected));
    run(1_500);
    long accepted = clock.nanos();
    assertTrue(watch.dropsWritesOf(accepted), "the connection may have waited to be accepted");
    run(600);
    assertFalse(watch.dropsWritesOf(clock.nanos()));
    assertTrue(watch.dropsWritesOf(connected));
    assertTrue(watch.dropsWritesOf(accepted));
    assertEquals(0, watch.missedSince(accepted));
    assertEquals("was away millis=61000 sign=" + sign, logged.lines().getFirst());
  }

  @ParameterizedTest
  @ValueSource(strings = {"pause", "sleep", "date", "peer"})
  void shortAbsencesAreNoticedAndDropNothing(String sign) {
    long connected = clock.nanos();
    for (int i = 0; i < 10; i++) {
      leave(sign, 50_000);
      assertEquals(OptionalLong.of(clock.nanos()), watch.returnNanos());
      run(3_000);
    }
    assertFalse(watch.dropsWritesOf(connected));
  }

  @Test
  void pausesAddUpIfTheNodeHardlyRunsBetweenThem() {
    long connected = clock.nanos();
    clock.passMillis(40_000);
    run(20);
    assertFalse(watch.dropsWritesOf(connected));
    clock.passMillis(40_000);
    assertTrue(watch.dropsWritesOf(connected));
  }

  @Test
  void aPauseDoesNotCountAsTimeToCatchUp() {
    clock.passMillis(61_000);
    run(20);
    clock.passMillis(10_000);
    run(20);
    assertTrue(watch.dropsWritesOf(clock.nanos()));
  }

  @Test
  void aMachineThatIsOverloadedForAnHourDropsNothing() {
    long connected = clock.nanos();
    for (int i = 0; i < 1_000; i++) {
      clock.passMillis(3_000);
      run(300);
    }
    assertFalse(watch.dropsWritesOf(connected));
  }

  @Test
  void aSlowStartIsNoAbsence() {
    var starting = new AbsenceWatch(clock, () -> 0);
    long connected = clock.nanos();
    clock.passMillis(600_000);
    starting.tick(events);
    assertFalse(starting.dropsWritesOf(connected));
  }

  @Test
  void noMissedTimeIsForgottenHoweverOftenTheMachineSleeps() {
    long before = clock.nanos();
    for (int i = 0; i < 100; i++) {
      clock.sleepMillis(100);
      run(10);
    }
    assertEquals(10_000 * MILLI, watch.missedSince(before));
  }

  @Test
  void aClockThatIsSetIsLoggedOnceForEachJump() {
    clock.jumpMillis(30_000);
    run(5_000);
    clock.sleepMillis(30_000);
    run(5_000);
    clock.jumpMillis(-2_000);
    run(5_000);
    assertEquals(List.of("clock jump millis=30000", "clock jump millis=-2000"), logged.lines());
  }

  /** NTP corrects a clock by up to a tenth of the time that passes. */
  @Test
  void smallCorrectionsAreNoJumpHoweverManyTheyAre() {
    long before = clock.nanos();
    for (int i = 0; i < 1_000; i++) {
      clock.jumpMillis(100);
      run(1_000);
    }
    assertEquals(List.of(), logged.lines());
    assertEquals(0, watch.missedSince(before));
  }

  @Test
  void aMachineThatIsAwakeDoesNotSleep() {
    long before = Clock.SYSTEM.sleptNanos();
    Clock.SYSTEM.sleepNanos(this, 300 * MILLI);
    assertEquals(before, Clock.SYSTEM.sleptNanos(), 150.0 * MILLI);
  }

  private void leave(String sign, long millis) {
    switch (sign) {
      case "pause" -> clock.passMillis(millis);
      case "sleep" -> clock.sleepMillis(millis);
      case "date" -> clock.jumpMillis(millis);
      default -> watch.isBehindPeer(millis);
    }
  }

  private void run(long millis) {
    for (int tick = 0; tick < millis / 10; tick++) {
      clock.passMillis(10);
      watch.tick(events);
    }
  }
}
