package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.MergingCursor;
import dev.kvorum.kvnode.engine.tree.SortedChanges;
import dev.kvorum.kvnode.engine.tree.Tree;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Immutable changes above the table or above another layer.
 *
 * @param changes the last change of each key; {@link MergingCursor#DELETED} for a deletion
 * @param position the position after these changes
 * @param bytes approximate heap size
 * @param count the number of changes
 */
record MemtableLayer(Tree changes, AppliedPosition position, long bytes, long count) {

  /** Heap for each change beside its bytes: headers of both arrays and the slots in a leaf. */
  private static final int CHANGE_OVERHEAD_BYTES = 64;

  static MemtableLayer emptyAt(AppliedPosition appliedPosition) {
    return new MemtableLayer(Tree.EMPTY, appliedPosition, 0, 0);
  }

  /** Counts a key again each time it changes, so the layer is flushed a little early. */
  MemtableLayer with(Batch batch) {
    List<Change> marked = new ArrayList<>(batch.changes().size());
    long added = 0;
    for (Change change : batch.changes()) {
      Put put = MergingCursor.marked(change);
      marked.add(put);
      added += CHANGE_OVERHEAD_BYTES + put.key().length + put.value().length;
    }
    return new MemtableLayer(
        changes.with(SortedChanges.of(marked)),
        position.next(batch.appliedIndex()),
        bytes + added,
        count + marked.size());
  }

  /** The changes in key order, for a commit to the table. */
  Iterator<Change> inOrder(KeyRange range) {
    Cursor pairs = changes.scan(range, Direction.FORWARD);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return pairs.hasNext();
      }

      @Override
      public Change next() {
        return MergingCursor.changeOf(pairs.next());
      }
    };
  }
}
