package dev.kvorum.kvnode.shard.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VersionClockTest {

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
      };

  /** Otherwise replicas have two values with one version, and take them for the same (rule L4). */
  @Test
  void noVersionIsGivenTwiceWhateverHappensToDateAndProcess() throws IOException {
    var random = new SplittableRandom(7);
    long last = 0;
    for (int start = 0; start < 100; start++) {
      var versions = new VersionClock(disk, clock);
      for (int i = 0; i < 50; i++) {
        nanos += random.nextLong(2_000_000_000L);
        dateMillis += random.nextLong(-100_000, 102_000);
        if (random.nextBoolean()) {
          versions.prepare();
        }
        long next = versions.next(0, 5).orElseThrow();
        assertTrue(next > last, next + " after " + last + " in start " + start);
        last = next;
      }
      disk.crash();
    }
  }

  @Test
  void restartsDoNotDriveTheClockAhead() throws IOException {
    new VersionClock(disk, clock).next(0, 5).orElseThrow();
    for (int start = 0; start < 10; start++) {
      dateMillis += 1_000;
      new VersionClock(disk, clock).prepare();
    }

    assertEquals(dateMillis, new VersionClock(disk, clock).millis());
  }
}
