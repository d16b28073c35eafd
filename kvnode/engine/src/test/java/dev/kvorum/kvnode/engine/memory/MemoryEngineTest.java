package dev.kvorum.kvnode.engine.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.EngineSeeds;
import dev.kvorum.kvnode.engine.tree.Tree;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MemoryEngineTest {

  private final MemoryEngine engine = new MemoryEngine(1, () -> {});

  @Test
  void deletedKeysLeaveNothingBehind() {
    SplittableRandom random = EngineSeeds.random("MemoryEngineTest");
    for (long index = 1; index <= 1_000; index++) {
      engine.apply(EngineSeeds.batch(random, index));
    }
    assertTrue(engine.sizeBytes() > 0);
    Batch deletes = new Batch(1_001);
    engine.state().points().keySet().forEach(hashedKey -> deletes.delete(hashedKey.bytes()));
    engine.apply(deletes);
    assertEquals(0, engine.state().points().size());
    assertEquals(Tree.EMPTY, engine.state().pairs());
    assertEquals(0, engine.sizeBytes());
  }
}
