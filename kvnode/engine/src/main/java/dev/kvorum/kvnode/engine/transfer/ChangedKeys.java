package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.StepSize;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * The keys that batches have changed since the search for a slice began. Only the applying thread
 * uses it.
 */
final class ChangedKeys {

  /** Above this limit the slice is discarded and searched again, to bound the memory. */
  private static final StepSize KEYS_MAX = new StepSize("keys changed during a slice", 100_000, 4);

  private final int keysMax = KEYS_MAX.get();
  private final Set<ByteBuffer> keys = new HashSet<>();

  void add(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      if (isWithinBounds()) {
        keys.add(ByteBuffer.wrap(change.key()));
      }
    }
  }

  boolean isWithinBounds() {
    return keys.size() < keysMax;
  }

  boolean contains(byte[] key) {
    return !keys.isEmpty() && keys.contains(ByteBuffer.wrap(key));
  }
}
