package dev.kvorum.kvnode.shard.machine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The newest rows of the change index, on the heap. Watches that keep up are served from here: most
 * of them want few of the keys, and would search the engine for nothing. Any thread.
 */
final class RecentChanges {
  private static final int ROWS_MAX = 2048;
  private static final int KEY_BYTES_MAX = 256 << 10;

  /** In the order of their versions. */
  private final Deque<IndexedChange> rows = new ArrayDeque<>();

  private int keyBytes;

  /** After this version none is missing. */
  private long completeAfter = Long.MAX_VALUE;

  /** Adds changes that the engine has by now. */
  synchronized void add(List<IndexedChange> changes) {
    for (IndexedChange change : changes) {
      if (rows.isEmpty()) {
        completeAfter = change.version() - 1;
      }
      while (rows.size() == ROWS_MAX || !rows.isEmpty() && keyBytes > KEY_BYTES_MAX) {
        IndexedChange oldest = rows.removeFirst();
        completeAfter = oldest.version();
        keyBytes -= oldest.row().key().length;
      }
      rows.addLast(change);
      keyBytes += change.row().key().length;
    }
  }

  /** Drops all rows, because later changes may have other versions or belong to another state. */
  synchronized void clear() {
    rows.clear();
    keyBytes = 0;
    completeAfter = Long.MAX_VALUE;
  }

  /** All changes after a version, oldest first; empty if only the engine has them all. */
  synchronized Optional<List<IndexedChange>> after(long version) {
    if (version < completeAfter) {
      return Optional.empty();
    }
    List<IndexedChange> newestFirst = new ArrayList<>();
    for (IndexedChange change : rows.reversed()) {
      if (change.version() <= version) {
        break;
      }
      newestFirst.add(change);
    }
    return Optional.of(newestFirst.reversed());
  }
}
