package dev.kvorum.kvnode.engine.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the iterators of finished scans, because creating one costs as much as a short scan. An
 * idle iterator keeps memtables, files and blocks from being freed, so their number is limited, and
 * the database closes all of them often. Any thread.
 */
final class IdleIterators {
  private static final int TOTAL_MAX = 256;
  private static final int FAMILY_MAX = Runtime.getRuntime().availableProcessors();

  private final Map<ColumnFamily, Deque<BoundedIterator>> idle = new HashMap<>();
  private int count;

  synchronized Optional<BoundedIterator> take(ColumnFamily family) {
    Deque<BoundedIterator> iterators = idle.get(family);
    if (iterators == null || iterators.isEmpty()) {
      return Optional.empty();
    }
    count--;
    return Optional.of(iterators.pop());
  }

  /** The caller must hold a reference to the family. After false, it closes the iterator. */
  synchronized boolean offer(ColumnFamily family, BoundedIterator iterator) {
    Deque<BoundedIterator> iterators = idle.computeIfAbsent(family, _ -> new ArrayDeque<>());
    if (count == TOTAL_MAX || iterators.size() == FAMILY_MAX) {
      return false;
    }
    count++;
    iterators.push(iterator);
    return true;
  }

  /** Holds the lock meanwhile, so that no family is closed before its iterators. */
  synchronized void closeAll() {
    idle.values().forEach(iterators -> iterators.forEach(BoundedIterator::close));
    idle.clear();
    count = 0;
  }
}
