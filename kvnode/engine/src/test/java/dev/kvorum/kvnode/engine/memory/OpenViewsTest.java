package dev.kvorum.kvnode.engine.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.View;
import org.junit.jupiter.api.Test;

class OpenViewsTest {
  @Test
  void aViewPinsWhatIsOverwrittenUntilItIsClosed() {
    try (var store = new MemoryStore()) {
      Engine engine = store.open(1);
      engine.apply(new Batch(1).put(new byte[] {1}, new byte[1000]));
      try (View view = engine.view()) {
        assertEquals(0, engine.pinnedHeapBytes());
        for (int index = 2; index < 5; index++) {
          engine.apply(new Batch(index).put(new byte[] {1}, new byte[1000]));
        }
        assertEquals(engine.sizeBytes(), engine.pinnedHeapBytes());
      }
      assertEquals(0, engine.pinnedHeapBytes());
    }
  }
}
