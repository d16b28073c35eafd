package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine of a replica without state. It is empty, and leaves the damaged files alone until it
 * is restored. By then the log begins with a snapshot of another replica that is whole and on this
 * disk, so they are no last copy of anything (safety rule D2).
 */
final class RebuiltEngine extends DelegatingEngine {
  private final Supplier<Engine> replaceFiles;
  private volatile @Nullable Engine rebuilt;

  /**
   * @param replaceFiles deletes the damaged engine, and opens an empty one
   */
  RebuiltEngine(long replica, Supplier<Engine> replaceFiles) {
    super(new MemoryStore().open(replica));
    this.replaceFiles = replaceFiles;
  }

  @Override
  protected Engine delegate() {
    Engine found = rebuilt;
    return found == null ? super.delegate() : found;
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    if (rebuilt == null) {
      rebuilt = replaceFiles.get();
    }
    super.restore(pairs, appliedIndex);
  }
}
