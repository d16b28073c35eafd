package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BacklogEngineTest {

  private static final byte[] OLD = {1};
  private static final byte[] NEW = {2};

  private boolean isDiskFull;

  @Test
  void aBatchThatMeetsAFullDiskIsVisibleAndWrittenLater() {
    Engine disk =
        new DelegatingEngine(new MemoryStore().open(1)) {
          @Override
          public void apply(Batch batch) {
            if (isDiskFull) {
              throw RocksDbErrors.of("applying", RocksDbErrors.noRoom());
            }
            super.apply(batch);
          }
        };
    var engine = new BacklogEngine(disk);
    engine.apply(new Batch(1).put(OLD, OLD));
    assertTrue(engine.hasRoom());
    isDiskFull = true;
    engine.apply(new Batch(2).delete(OLD));
    engine.apply(new Batch(3).put(NEW, NEW));
    assertFalse(engine.hasRoom());
    assertTrue(assertThrows(EngineException.class, engine::flush).isDiskFull());
    assertHasAllBatches(engine);
    isDiskFull = false;
    assertTrue(engine.hasRoom());
    assertHasAllBatches(disk);
  }

  private static void assertHasAllBatches(Engine engine) {
    assertEquals(3, engine.appliedIndex());
    assertEquals(Optional.empty(), engine.get(OLD));
    try (View view = engine.view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      assertEquals(3, view.appliedIndex());
      assertArrayEquals(NEW, view.get(NEW).orElseThrow());
      assertArrayEquals(NEW, pairs.next().key());
      assertFalse(pairs.hasNext());
    }
  }
}
