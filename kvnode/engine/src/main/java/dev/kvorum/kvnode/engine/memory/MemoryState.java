package dev.kvorum.kvnode.engine.memory;

import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.tree.Tree;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The whole visible state, published as one reference.
 *
 * @param sequence counts batches and restores; cells of {@code points} with a higher one are not
 *     published yet
 * @param appliedIndex index of the last applied log entry
 * @param bytes approximate heap size of the pairs
 * @param pairs all pairs, immutable
 * @param points the same pairs for gets; later states share this map, and it is changed before they
 *     are published
 */
record MemoryState(
    long sequence,
    long appliedIndex,
    long bytes,
    Tree pairs,
    ConcurrentHashMap<HashedKey, VersionedCell> points) {

  static MemoryState empty(long sequence) {
    return new MemoryState(sequence, 0, 0, Tree.EMPTY, new ConcurrentHashMap<>());
  }

  MemoryView view(OpenViews views) {
    return new MemoryView(appliedIndex, pairs, views.open(bytes));
  }
}
