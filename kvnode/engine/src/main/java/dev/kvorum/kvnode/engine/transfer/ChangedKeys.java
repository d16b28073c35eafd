package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * The keys that batches have changed since the search for a slice began. Only the applying thread
 * uses it.
 */
final class ChangedKeys {

  /** Above this limit the slice is discarded and searched again, to bound the memory. */
  private static final int KEYS_MAX = 100_000;

  private final Set<ByteBuffer> keys = new HashSet<>();

  void add(Batch batch) {
    for (Batch.Change change : batch.changes()) {
      if (isWithinBounds()) {
        keys.add(ByteBuffer.wrap(change.key()));
      }
    }
  }

  boolean isWithinBounds() {
    return keys.size() < KEYS_MAX;
  }

  boolean contains(byte[] key) {
    return !keys.isEmpty() && keys.contains(ByteBuffer.wrap(key));
  }
}
