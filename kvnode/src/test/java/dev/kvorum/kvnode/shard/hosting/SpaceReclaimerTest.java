package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.RealDisk;
import dev.kvorum.kvnode.shard.replica.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.SnapshotDiskBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceReclaimerTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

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

  private SpaceReclaimer reclaimer(Path folder) {
    return new SpaceReclaimer(
        new BackgroundQueues(Runnable::run, Runnable::run),
        new SnapshotDiskBudget(new RealDisk(folder), 0),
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
  void compactsOneAfterTheOtherAndOnlyWhatHasChanged(@TempDir Path folder) {
    SpaceReclaimer reclaimer = reclaimer(folder);
    var engines = new TreeMap<Long, Engine>(Map.of(1L, engine(1), 2L, engine(2)));
    assertTrue(reclaimer.isDue(now));
    assertFalse(reclaimer.isDue(now));
    reclaimer.compactNext(engines);
    assertFalse(reclaimer.isDue(now + 29 * SECOND), "after 3 seconds of work");
    assertTrue(reclaimer.isDue(now + 30 * SECOND));
    reclaimer.compactNext(engines);
    reclaimer.compactNext(engines);
    assertEquals(List.of(1, 2), compactions, "nothing was deleted meanwhile");
    engines.values().forEach(engine -> engine.apply(new Batch(2)));
    reclaimer.compactNext(engines);
    reclaimer.compactNext(engines);
    assertEquals(List.of(1, 2, 1, 2), compactions);
  }

  @Test
  void aStalledQueueGetsNoSecondTask(@TempDir Path folder) {
    SpaceReclaimer reclaimer = reclaimer(folder);
    assertTrue(reclaimer.isDue(now));
    assertFalse(reclaimer.isDue(now + 60 * SECOND), "the first task has not run yet");
    reclaimer.compactNext(new TreeMap<>());
    assertTrue(reclaimer.isDue(now + 60 * SECOND), "it has found nothing to do");
  }

  @Test
  void aFullDiskIsNoFailure(@TempDir Path folder) {
    SpaceReclaimer reclaimer = reclaimer(folder);
    var engines = new TreeMap<Long, Engine>(Map.of(1L, engine(1)));
    isFull.set(true);
    reclaimer.compactNext(engines);
    assertTrue(reclaimer.isDue(now + 30 * SECOND));
  }
}
