package dev.kvorum.kvnode.engine.memory;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.tree.Tree;
import java.util.Optional;

/** An immutable tree of all pairs. It stays usable after its engine is closed. */
record MemoryView(long appliedIndex, Tree pairs, Runnable whenClosed) implements View {

  @Override
  public Optional<byte[]> get(byte[] key) {
    return pairs.get(key);
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    return pairs.scan(range, direction);
  }

  @Override
  public void close() {
    whenClosed.run();
  }
}
