package dev.kvorum.kvnode.log;

import static dev.kvorum.kvnode.log.Appends.base;
import static dev.kvorum.kvnode.log.Appends.begin;
import static dev.kvorum.kvnode.log.Appends.commands;
import static dev.kvorum.kvnode.log.Appends.drain;
import static dev.kvorum.kvnode.log.Appends.entries;
import static dev.kvorum.kvnode.log.WalAppend.rebase;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DiskSpaceMonitorTest {

  private static final Runnable NOTHING = () -> {};
  private static final DiskSpaceLimits LIMITS = new DiskSpaceLimits(100, 200, 50);

  private final SimDisk disk = new SimDisk(1);

  @Test
  void lowIsLeftOnlyWellAboveWhereItWasEntered() {
    assertEquals(DiskSpace.OK, LIMITS.next(DiskSpace.OK, 100));
    assertEquals(DiskSpace.LOW, LIMITS.next(DiskSpace.OK, 99));
    assertEquals(DiskSpace.LOW, LIMITS.next(DiskSpace.LOW, 199));
    assertEquals(DiskSpace.OK, LIMITS.next(DiskSpace.LOW, 200));
  }

  @Test
  void limitsThatWouldFlapAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> new DiskSpaceLimits(100, 150, 50));
  }

  @Test
  void theStateClearsByItselfAndTheReserveIsMadeAgain() throws IOException {
    disk.faults().limitCapacity(1000);
    DiskSpaceMonitor monitor = DiskSpaceMonitor.start(disk, LIMITS);
    assertEquals(1000, disk.usableBytes(), "a start doesn't wait for the reserve");
    monitor.check();
    assertEquals(950, disk.usableBytes());
    DiskFile data = disk.create("data");
    data.resize(900);
    monitor.check();
    assertEquals(DiskSpace.LOW, monitor.space());
    monitor.release();
    assertEquals(100, disk.usableBytes());
    monitor.check();
    assertEquals(DiskSpace.LOW, monitor.space(), "the reserve alone clears nothing");
    data.resize(760);
    monitor.check();
    assertEquals(DiskSpace.OK, monitor.space());
    assertFalse(disk.exists("reserve"), "not enough space for it yet");
    data.resize(700);
    monitor.check();
    assertEquals(250, disk.usableBytes());
    assertTrue(disk.exists("reserve"));
  }

  @Test
  void aStartOnAFullDiskGetsTheReserve() throws IOException {
    disk.faults().limitCapacity(1000);
    DiskSpaceMonitor.start(disk, LIMITS).check();
    disk.create("data").resize(950);
    assertEquals(0, disk.usableBytes());
    assertEquals(DiskSpace.FULL, DiskSpaceMonitor.start(disk, LIMITS).space());
    assertEquals(50, disk.usableBytes());
  }

  @Test
  void aFullDiskRefusesWritesBeforeTheLogFailsAndDeletesClearIt() throws IOException {
    var options = new WalOptions(4 << 10, 1 << 10, 1 << 10, 1, SyncPolicy.ALWAYS);
    disk.faults().limitCapacity(20 * 4 << 10);
    Wal wal = Wal.open(disk, options);
    DiskSpaceMonitor monitor = wal.space();
    monitor.check();
    wal.append(begin(1, NOTHING));
    drain(wal);
    long last = 0;
    for (int round = 0; round < 3; round++) {
      while (monitor.space() == DiskSpace.OK) {
        wal.append(entries(1, commands(++last, 1, 1, 100), NOTHING));
        drain(wal);
        monitor.check();
      }
      // Deletes are entries too: there must be space for them until compaction frees some.
      for (int i = 0; i < 50; i++) {
        wal.append(entries(1, commands(++last, 1, 1, 100), NOTHING));
        drain(wal);
      }
      wal.append(rebase(1, base(last, 1), NOTHING));
      drain(wal);
      monitor.check();
      assertEquals(DiskSpace.OK, monitor.space());
    }
  }

  @Test
  void theLimitsFollowTheVolume() {
    assertEquals(
        new DiskSpaceLimits(128 << 20, 192 << 20, 32 << 20),
        DiskSpaceLimits.of(WalOptions.ofVolume(1L << 30)));
    assertEquals(8 << 20, WalOptions.ofVolume(1L << 30).segmentBytes());
    assertEquals(WalOptions.DEFAULTS, WalOptions.ofVolume(5L << 30));
  }

  @Test
  void appendsWaitForRoomAndKeepTheirOrder() throws IOException {
    var options = new WalOptions(4 << 10, 1 << 10, 1 << 10, 1, SyncPolicy.ALWAYS);
    Wal wal = Wal.open(disk, options);
    wal.append(begin(1, NOTHING));
    disk.faults().limitCapacity(disk.usedBytes());
    var done = new AtomicLong();
    for (int index = 1; index <= 100; index++) {
      wal.append(entries(1, commands(index, 1, 1, 100), done::incrementAndGet));
    }
    while (wal.doWork(0) > 0) {}
    assertTrue(wal.waitsForRoom() && done.get() < 100);
    disk.faults().limitCapacity(Long.MAX_VALUE);
    long retryAt = wal.nanosToForce(0);
    while (wal.doWork(retryAt) > 0) {}
    assertEquals(100, done.get());
    disk.crash();
    assertEquals(100, Wal.open(disk, options).recovered().getFirst().lastIndex());
  }

  @Test
  void aStartWithoutAReserveGetsTheSpaceOfASpareSegment() throws IOException {
    var options = new WalOptions(16 << 10, 1 << 10, 1 << 10, 1, SyncPolicy.ALWAYS);
    Wal wal = Wal.open(disk, options);
    wal.append(begin(1, NOTHING));
    drain(wal);
    disk.kill();
    disk.faults().limitCapacity(disk.usedBytes());
    DiskSpaceMonitor.releaseIfFull(disk);
    new AtomicFile(disk, "identity").replace("boot 2");
    assertEquals(1, Wal.open(disk, options).recovered().size());
  }
}
