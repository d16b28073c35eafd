package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CoalescingEngineTest {
  private static final byte[] LOCK = {1};
  private static final byte[] DATA = {2};
  private static final int LIMIT = 2_000;

  private final List<Batch> written = new ArrayList<>();
  private final AtomicLong heap = new AtomicLong();
  private final MemoryShare memory = new MemoryShare(() -> LIMIT, heap::addAndGet).remainder();
  private final Engine engine = open();
  private boolean hasRoom = true;
  private Runnable duringWrite = () -> {};

  @Test
  void aKeyThatIsDeletedSoonIsNeverWritten() {
    engine.apply(new Batch(1).putTemporary(LOCK, LOCK));
    assertArrayEquals(LOCK, engine.get(LOCK).orElseThrow());
    engine.apply(new Batch(2).delete(LOCK).put(DATA, DATA));
    assertEquals(List.of(), written);
    engine.flush();
    assertEquals(List.of(new Batch.Put(DATA, DATA)), written.getFirst().changes());
    assertEquals(2, written.getFirst().appliedIndex());
    assertEquals(0, heap.get());
  }

  @Test
  void batchesAreWrittenAsOneWithTheLastChangeOfEachKeyInTheOrderOfKeys() {
    engine.apply(new Batch(1).put(DATA, LOCK));
    engine.apply(new Batch(2).delete(LOCK).put(DATA, DATA));
    assertEquals(List.of(), written);
    assertEquals(2, engine.appliedIndex());
    engine.flush();
    assertEquals(
        List.of(new Batch.Delete(LOCK), new Batch.Put(DATA, DATA)), written.getFirst().changes());
  }

  @Test
  void aGetDoesNotWaitWhileJoinedBatchesAreWritten() {
    engine.apply(new Batch(1).put(DATA, DATA));
    List<Optional<byte[]>> found = new ArrayList<>();
    duringWrite =
        () ->
            found.add(
                CompletableFuture.supplyAsync(() -> engine.get(DATA))
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join());
    engine.flush();
    assertArrayEquals(DATA, found.getFirst().orElseThrow());
  }

  @Test
  void aViewDoesNotWaitForAnEngineWithoutRoom() {
    engine.apply(new Batch(1).putTemporary(LOCK, LOCK));
    hasRoom = false;
    try (View view = engine.view()) {
      assertArrayEquals(LOCK, view.get(LOCK).orElseThrow());
    }
    assertEquals(List.of(), written);
    hasRoom = true;
    assertTrue(engine.hasRoom());
    assertEquals(1, written.size());
  }

  @Test
  void allEnginesTogetherStayWithinTheLimit() {
    List<Engine> engines = List.of(engine, open(), open());
    for (byte index = 1; index < 100; index++) {
      engines
          .get(index % 3)
          .apply(new Batch(index).putTemporary(new byte[] {index}, new byte[100]));
      assertTrue(heap.get() <= LIMIT);
    }
    engines.forEach(Engine::close);
    assertEquals(0, heap.get());
    assertEquals(99, written.stream().mapToInt(batch -> batch.changes().size()).sum());
  }

  private Engine open() {
    Engine disk =
        new DelegatingEngine(new MemoryStore().open(1)) {
          @Override
          public void apply(Batch batch) {
            written.add(batch);
            duringWrite.run();
            super.apply(batch);
          }

          @Override
          public boolean hasRoom() {
            return hasRoom;
          }
        };
    return new CoalescingEngine(new BacklogEngine(disk), memory);
  }
}
