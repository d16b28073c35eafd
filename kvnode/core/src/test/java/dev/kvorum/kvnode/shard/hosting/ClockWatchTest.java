package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.shard.replica.EventLog;
import dev.kvorum.kvnode.shard.replica.FakeClock;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClockWatchTest {

  private final FakeClock clock = new FakeClock();
  private final ClockWatch clockWatch =
      new ClockWatch(clock, new EventLog(clock, new ClusterMap()));
  private final CapturedLog logged = new CapturedLog(EventLog.class.getName());

  @AfterEach
  void close() {
    logged.close();
  }

  @Test
  void aClockThatIsSetIsLoggedOnceForEachJump() {
    passSeconds(5);
    clock.jumpMillis(3_600_000);
    passSeconds(5);
    clock.jumpMillis(-2_000);
    passSeconds(5);
    assertEquals(List.of("clock jump millis=3600000", "clock jump millis=-2000"), logged.lines());
  }

  /** NTP corrects a clock by up to a tenth of the time that passes. */
  @Test
  void smallCorrectionsAreNoJumpHoweverManyTheyAre() {
    for (int i = 0; i < 100; i++) {
      clock.jumpMillis(100);
      passSeconds(1);
    }
    assertEquals(List.of(), logged.lines());
  }

  private void passSeconds(int seconds) {
    for (int tick = 0; tick < 100 * seconds; tick++) {
      clock.passMillis(10);
      clockWatch.tick(clock.nanos());
    }
  }
}
