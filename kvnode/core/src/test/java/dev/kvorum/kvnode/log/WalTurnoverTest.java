package dev.kvorum.kvnode.log;

import static dev.kvorum.kvnode.log.Appends.base;
import static dev.kvorum.kvnode.log.Appends.begin;
import static dev.kvorum.kvnode.log.Appends.commands;
import static dev.kvorum.kvnode.log.Appends.drain;
import static dev.kvorum.kvnode.log.Appends.entries;
import static dev.kvorum.kvnode.log.Appends.vote;
import static dev.kvorum.kvnode.log.WalAppend.rebase;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.disk.LargeFiles;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalTurnoverTest {

  private static final Runnable NOTHING = () -> {};
  private static final long BUSY = 1;
  private static final long IDLE = 2;
  private static final long GONE = 3;
  private static final WalOptions SMALL =
      new WalOptions(4 << 10, 1 << 10, 1 << 10, 2, SyncPolicy.ALWAYS);

  private final SimDisk disk = new SimDisk(1);
  private Wal wal;
  private long last;

  @BeforeEach
  void open() throws IOException {
    wal = Wal.open(disk, SMALL);
    wal.append(begin(BUSY, NOTHING));
    drain(wal);
  }

  @Test
  void aSegmentWithoutAnythingNeededIsDroppedAndReused() {
    Set<String> names = Set.copyOf(disk.list("wal"));
    write(100);
    assertTrue(segmentsOn(disk) > 3);
    compact();
    drain(wal);
    assertEquals(1, segmentsOn(disk));
    assertFalse(
        disk.list("wal").stream().filter(name -> name.endsWith(".seg")).anyMatch(names::contains));
    assertEquals(4, disk.list("wal").size(), "the active one, two spares and the bounds");
    assertTrue(disk.usedBytes() <= 3L * SMALL.segmentBytes() + WalBounds.BYTES);
  }

  @Test
  void theWriterLeavesTheSpaceOfALargeSegmentToOthers(@TempDir Path folder) throws IOException {
    int bytes = Math.toIntExact(LargeFiles.STEP_BYTES) + (1 << 20);
    wal =
        Wal.open(
            new RealDisk(folder), WalOptions.DEFAULTS.withSegmentBytes(bytes).withSpareSegments(0));
    Queue<Runnable> steps = new ArrayDeque<>();
    wal.freeSpaceWith(steps::add);
    wal.append(begin(BUSY, NOTHING));
    while (!Files.exists(folder.resolve(Segment.pathOf(3)))) {
      wal.append(entries(BUSY, commands(++last, 1, 1, 1 << 20), NOTHING));
      drain(wal);
    }
    Path surplus = folder.resolve(Segment.pathOf(2));
    try (Wal _ = wal;
        FileChannel observer = FileChannel.open(surplus)) {
      compact();
      drain(wal);
      assertFalse(Files.exists(surplus));
      assertEquals(bytes, observer.size());

      while (!steps.isEmpty()) {
        steps.remove().run();
      }
      assertEquals(1 << 20, observer.size());
    }
  }

  @Test
  void aSpareIsForcedAfterEachMebibyte() throws IOException {
    var empty = new SimDisk(2);
    wal = Wal.open(empty, SMALL.withSegmentBytes(8 << 20));
    long before = empty.forces();
    drain(wal);
    assertEquals(8, empty.forces() - before);
  }

  @Test
  void aLogBeginsInASmallSegmentAndGoesOnInWholeOnes() throws IOException {
    var options = SMALL.withSegmentBytes(2 * SpareSegments.SMALL_BYTES).withSpareSegments(0);
    var empty = new SimDisk(2);
    wal = Wal.open(empty, options);
    assertEquals(
        SpareSegments.SMALL_BYTES + WalBounds.BYTES,
        empty.usedBytes(),
        "the space that a start waits for");
    wal.append(begin(BUSY, NOTHING));
    int half = SpareSegments.SMALL_BYTES / 2;
    wal.append(entries(BUSY, commands(1, 1, 1, half), NOTHING));
    wal.append(entries(BUSY, commands(2, 1, 1, half), NOTHING));
    drain(wal);
    assertEquals(2, segmentsOn(empty));
    assertEquals(3L * SpareSegments.SMALL_BYTES + WalBounds.BYTES, empty.usedBytes());
    empty.crash();
    assertEquals(2, Wal.open(empty, options).read(BUSY, 1, Long.MAX_VALUE).size());
  }

  @Test
  void anIdleReplicaIsCopiedForwardAndKeepsNoSegment() throws IOException {
    wal.append(begin(IDLE, NOTHING));
    wal.append(vote(IDLE, 4, 2, NOTHING));
    wal.append(entries(IDLE, commands(1, 5, 3, 20), NOTHING));
    wal.append(begin(GONE, NOTHING));
    wal.tombstone(GONE, NOTHING);
    drain(wal);
    var before = WalModel.view(wal).get("replica " + IDLE);
    for (int round = 0; round < 20; round++) {
      write(30);
      compact();
      drain(wal);
      assertTrue(segmentsOn(disk) <= 3, "segments: " + segmentsOn(disk));
      assertEquals(5, wal.read(IDLE, 1, Long.MAX_VALUE).size());
    }
    disk.crash();
    wal = Wal.open(disk, SMALL);
    assertEquals(before, WalModel.view(wal).get("replica " + IDLE));
    assertEquals(List.of(GONE), WalModel.buried(wal));
  }

  @Test
  void scatteredTombstonesKeepTheirSegmentsOnlyUntilARangeCoversThem() throws IOException {
    List<Long> gone = LongStream.range(1, 5_000).map(i -> 7 * i).boxed().toList();
    gone.forEach(replica -> wal.tombstone(replica, NOTHING));
    turnOverAndCrash();
    assertEquals(gone, LongStream.range(1, 40_000).filter(wal::hasTombstone).boxed().toList());
    assertTrue(segmentsOn(disk) > 9);

    wal.mergeTombstones(new RangeTombstone(40_000, Set.of(BUSY)), NOTHING);
    turnOverAndCrash();
    assertEquals(1, segmentsOn(disk));
    assertTrue(gone.stream().allMatch(wal::hasTombstone));
    assertFalse(wal.hasTombstone(40_000));
  }

  private void turnOverAndCrash() throws IOException {
    write(200);
    compact();
    drain(wal);
    disk.crash();
    wal = Wal.open(disk, SMALL);
  }

  @Test
  void theOnlySegmentEndsEarlyWhenItsRecordsAreObsolete() throws IOException {
    var quiet = new SimDisk(2);
    WalOptions options = SMALL.withSegmentBytes(8 << 20);
    Wal.open(quiet, options).close(); // the second start replaces the small first segment
    wal = Wal.open(quiet, options);
    wal.append(begin(BUSY, NOTHING));
    wal.append(begin(IDLE, NOTHING));
    wal.append(entries(IDLE, commands(1, 5, 3, 20), NOTHING));
    last = 5;
    wal.append(entries(BUSY, commands(1, 5, 1, 1 << 20), NOTHING));
    drain(wal);
    assertFalse(quiet.exists(Segment.pathOf(2)));

    compact();
    drain(wal);
    quiet.crash();
    assertFalse(quiet.exists(Segment.pathOf(1)));
    assertEquals(5, Wal.open(quiet, options).read(IDLE, 1, Long.MAX_VALUE).size());
  }

  @Test
  void copiedEntriesDoNotTruncateLaterEntries() throws IOException {
    wal.append(begin(IDLE, NOTHING));
    wal.append(entries(IDLE, commands(1, 2, 1, 20), NOTHING));
    write(40);
    wal.append(entries(IDLE, commands(3, 2, 1, 20), NOTHING));
    drain(wal);
    compact();
    write(60);
    compact();
    drain(wal);
    disk.crash();
    wal = Wal.open(disk, SMALL);
    List<Entry> found = wal.read(IDLE, 1, Long.MAX_VALUE);
    assertEquals(List.of(1L, 2L, 3L, 4L), found.stream().map(Entry::index).toList());
  }

  @Test
  void cleaningEndsWhenAllIsNeeded() {
    write(200);
    drain(wal);
    long segments = segmentsOn(disk);
    drain(wal);
    assertEquals(segments, segmentsOn(disk));
    assertEquals(200, wal.read(BUSY, 1, Long.MAX_VALUE).size());
  }

  @Test
  void cleaningGoesOnInBoundedSteps() throws IOException {
    var options = new WalOptions(64 << 10, 1 << 10, 1 << 10, 2, SyncPolicy.ALWAYS);
    disk.wipe();
    wal = Wal.open(disk, options);
    wal.append(begin(IDLE, NOTHING));
    wal.append(entries(IDLE, commands(1, 100, 1, 100), NOTHING));
    wal.append(begin(BUSY, NOTHING));
    last = 0;
    while (segmentsOn(disk) < 2) {
      write(1);
    }
    compact();
    int cycles = 0;
    while (wal.doWork(0) > 0) {
      cycles++;
    }
    assertTrue(cycles >= 10, "11 KiB in steps of 1 KiB, but " + cycles + " cycles");
    assertEquals(1, segmentsOn(disk));
    assertEquals(100, wal.read(IDLE, 1, Long.MAX_VALUE).size());
  }

  @Test
  void bytesOfAnEarlierUseNeverValidate() throws IOException {
    // The same records at the same offsets each time: only the generation differs.
    for (int round = 0; round < 12; round++) {
      write(30);
      compact();
      drain(wal);
      SimDisk copy = disk.copy(round);
      Wal reopened = Wal.open(copy, SMALL);
      assertEquals(WalModel.view(wal), WalModel.view(reopened));
    }
  }

  @Test
  void retainedBytesGrowWithWritesAndShrinkWithCompaction() {
    long empty = wal.retainedBytes();
    write(10);
    assertEquals(wal.retainedBytes(BUSY), wal.retainedBytes());
    assertTrue(wal.retainedBytes(BUSY) > 10 * 100);
    compact();
    drain(wal);
    assertEquals(empty, wal.retainedBytes());
    assertEquals(0, wal.retainedBytes(99));
  }

  private static long segmentsOn(SimDisk disk) {
    return disk.list(Wal.DIRECTORY).stream()
        .filter(name -> name.endsWith(Wal.SEGMENT_SUFFIX))
        .count();
  }

  @Test
  void aDependencyOutlastsNewBasesAndItsSegmentUntilItIsRemoved() throws IOException {
    var dependency = new Dependency(BUSY, 20, 5);
    wal.append(begin(IDLE, NOTHING));
    wal.setDependency(IDLE, Optional.of(dependency), NOTHING);
    wal.append(rebase(IDLE, base(9, 1), NOTHING));
    wal.append(entries(IDLE, commands(10, 2, 1, 10), NOTHING));
    write(100);
    compact();
    drain(wal);
    assertFalse(disk.list("wal").contains(Segment.pathOf(1).substring("wal/".length())));
    disk.crash();
    wal = Wal.open(disk, SMALL);
    assertEquals(Map.of(IDLE, dependency), wal.dependencies());

    wal.setDependency(IDLE, Optional.empty(), NOTHING);
    drain(wal);
    disk.crash();
    wal = Wal.open(disk, SMALL);
    assertEquals(Map.of(), wal.dependencies());
    assertEquals(2, wal.read(IDLE, 10, Long.MAX_VALUE).size());
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      last++;
      wal.append(entries(BUSY, commands(last, 1, 1, 100), NOTHING));
      wal.doWork(0);
    }
  }

  private void compact() {
    wal.append(rebase(BUSY, base(last, 1), NOTHING));
    wal.doWork(0);
  }
}
