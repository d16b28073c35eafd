package dev.kvorum.kvnode.shard.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.shard.route.DateCheck;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VersionClockTest {

  private static final long HOUR = Duration.ofHours(1).toNanos();

  private final SimDisk disk = new SimDisk(1);
  private long nanos;
  private long dateMillis = 1_800_000_000_000L;

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return nanos;
        }

        @Override
        public long wallMillis() {
          return dateMillis;
        }

        @Override
        public boolean isDateGuessed() {
          return false;
        }
      };

  /** Otherwise replicas have two values with one version, and take them for the same (rule L4). */
  @Test
  void noVersionIsGivenTwiceWhateverHappensToDateAndProcess() throws Exception {
    var random = new SplittableRandom(7);
    long last = 0;
    for (int start = 0; start < 100; start++) {
      var versions = open(clock);
      Thread writer = Thread.ofPlatform().start(versions);
      for (int i = 0; i < 50; i++) {
        nanos += random.nextLong(2_000_000_000L);
        dateMillis += random.nextLong(-100_000, 102_000);

        long next = versions.next(0, 5, nanos + HOUR).orElseThrow();
        assertTrue(next > last, next + " after " + last + " in start " + start);
        last = next;
      }
      stop(versions, writer);
      disk.crash();
    }
  }

  @Test
  void restartsDoNotDriveTheClockAhead() throws Exception {
    var first = open(clock);
    Thread writer = Thread.ofPlatform().start(first);
    first.next(0, 5, nanos + HOUR).orElseThrow();
    stop(first, writer);
    for (int start = 0; start < 10; start++) {
      dateMillis += 1_000;
      var idle = open(clock);
      stop(idle, Thread.ofPlatform().start(idle));
    }

    assertEquals(dateMillis, open(clock).millis());
  }

  @Test
  void aGuessedDateIsTakenOnceAndThenFollowedAtDoubleSpeedAtMost() throws Exception {
    var guessing = new FakeClock();
    var versions = open(guessing);
    Thread writer = Thread.ofPlatform().daemon().start(versions);
    long first = guessing.wallMillis();
    assertEquals(first, Version.millisOf(versions.next(0, 5, HOUR).orElseThrow()));
    guessing.passMillis(60_000);
    var _ = versions.time();

    guessing.jumpMillis(Duration.ofDays(40 * 365).toMillis());
    guessing.passMillis(1_000);

    assertEquals(first + 62_000, Version.millisOf(versions.next(0, 5, HOUR).orElseThrow()));
    stop(versions, writer);
  }

  @Test
  void aSleepCountsWhileTheDateIsOnlyAGuess() throws Exception {
    var guessing = new FakeClock();
    var versions = open(guessing);
    Thread writer = Thread.ofPlatform().daemon().start(versions);
    versions.next(0, 5, HOUR).orElseThrow();
    guessing.sleepMillis(600_000);
    assertEquals(guessing.wallMillis(), Version.millisOf(versions.next(0, 5, HOUR).orElseThrow()));
    stop(versions, writer);
  }

  @Test
  void aDiskThatHangsHoldsNoWriteBeyondItsDeadline() throws Exception {
    var withoutWriter = open(Clock.SYSTEM);
    assertTrue(withoutWriter.next(0, 5, System.nanoTime() + 20_000_000).isEmpty());
  }

  private VersionClock open(Clock with) throws IOException {
    return new VersionClock(disk, with, () -> DateCheck.State.CHECKED, () -> true);
  }

  private static void stop(VersionClock versions, Thread writer) throws InterruptedException {
    versions.stop();
    writer.join();
  }
}
