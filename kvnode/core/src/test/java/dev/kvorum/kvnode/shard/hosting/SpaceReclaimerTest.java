package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.shard.replica.background.TestQueues;
import dev.kvorum.kvnode.shard.replica.context.SnapshotDiskBudget;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class SpaceReclaimerTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final SimDisk disk = new SimDisk(1);
  private long now;
  private final List<Integer> compactions = new ArrayList<>();

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return now;
        }

        @Override
        public long wallMillis() {
          return 0;
        }

        @Override
        public void parkNanos(Object blocker, long nanos) {
          throw new UnsupportedOperationException();
        }
      };

  private final AtomicBoolean isFull = new AtomicBoolean();

  private SpaceReclaimer reclaimer() throws IOException {
    return new SpaceReclaimer(
        TestQueues.immediate(),
        new SnapshotDiskBudget(disk, 6_000),
        DiskSpaceMonitor.start(disk, new DiskSpaceLimits(4_000, 6_000, 1_000)),
        clock);
  }

  private DelegatingEngine engine(int replica) {
    var engine =
        new DelegatingEngine(new MemoryStore().open(replica)) {
          @Override
          public void compact(BooleanSupplier isCancelled) {
            compactions.add(replica);
            now += 3 * SECOND;
            if (isFull.get()) {
              throw new EngineException(EngineException.Reason.DISK_FULL, "no space");
            }
          }
        };
    engine.apply(new Batch(1));
    return engine;
  }

  @Test
  void compactsAnEngineWhoseReplacedValuesSlowScans() throws IOException {
    SpaceReclaimer reclaimer = reclaimer();
    var skipped = new AtomicLong(1_000);
    var scanned =
        new DelegatingEngine(engine(2)) {
          @Override
          public long skippedVersions() {
            return skipped.get();
          }
        };
    var engines = new TreeMap<Long, Engine>(Map.of(1L, engine(1), 2L, scanned));
    reclaimer.compactNext(engines, _ -> false);
    assertEquals(List.of(), compactions);
    skipped.set(1_000_000);
    reclaimer.compactNext(engines, _ -> false);
    assertEquals(List.of(2), compactions);
  }

  @Test
  void compactsOneAfterTheOtherAndOnlyWhatHasChanged() throws IOException {
    SpaceReclaimer reclaimer = reclaimer();
    var engines = new TreeMap<Long, Engine>(Map.of(1L, engine(1), 2L, engine(2)));
    assertTrue(reclaimer.isDue(now));
    assertFalse(reclaimer.isDue(now));
    reclaimer.compactNext(engines, _ -> true);
    assertFalse(reclaimer.isDue(now + 29 * SECOND), "after 3 seconds of work");
    assertTrue(reclaimer.isDue(now + 30 * SECOND));
    reclaimer.compactNext(engines, _ -> true);
    reclaimer.compactNext(engines, _ -> true);
    assertEquals(List.of(1, 2), compactions, "nothing was deleted meanwhile");
    engines.values().forEach(engine -> engine.apply(new Batch(2)));
    reclaimer.compactNext(engines, _ -> true);
    reclaimer.compactNext(engines, _ -> true);
    assertEquals(List.of(1, 2, 1, 2), compactions);
  }

  @Test
  void aStalledQueueGetsNoSecondTask() throws IOException {
    SpaceReclaimer reclaimer = reclaimer();
    assertTrue(reclaimer.isDue(now));
    assertFalse(reclaimer.isDue(now + 60 * SECOND), "the first task has not run yet");
    reclaimer.compactNext(new TreeMap<>(), _ -> true);
    assertTrue(reclaimer.isDue(now + 60 * SECOND), "it has found nothing to do");
  }

  @Test
  void aFullDiskIsNoFailure() throws IOException {
    SpaceReclaimer reclaimer = reclaimer();
    var engines = new TreeMap<Long, Engine>(Map.of(1L, engine(1)));
    isFull.set(true);
    reclaimer.compactNext(engines, _ -> true);
    assertTrue(reclaimer.isDue(now + 30 * SECOND));
  }

  @Test
  void massDeletionsStartACompaction() throws IOException {
    SpaceReclaimer reclaimer = reclaimer();
    var engines = new TreeMap<>(Map.of(1L, withLiveBytes(1, 80_000), 2L, withLiveBytes(2, 100)));
    reclaimer.compactNext(engines, _ -> false);
    reclaimer.compactNext(engines, _ -> false);
    assertEquals(List.of(2), compactions);
  }

  @Test
  void lowSpaceCompactsTheEmptiestFirstWithoutPausesOrRoomForACopy() throws IOException {
    disk.faults().limitCapacity(3_000);
    SpaceReclaimer reclaimer = reclaimer();
    var engines = new TreeMap<>(Map.of(1L, withLiveBytes(1, 80_000), 2L, withLiveBytes(2, 100)));
    while (reclaimer.isDue(now)) {
      reclaimer.compactNext(engines, _ -> false);
    }
    assertEquals(List.of(2, 1), compactions);
  }

  private Engine withLiveBytes(int replica, long liveBytes) {
    return new DelegatingEngine(engine(replica)) {
      @Override
      public long allocatedBytes() {
        return compactions.contains(replica) ? liveBytes : 100_000;
      }

      @Override
      public long liveBytes() {
        return liveBytes;
      }
    };
  }
}
