package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MergingCursor;

/** Shows tombstones as a layer of deleted keys, for a merging cursor. */
record TombstoneCursor(Cursor marks) implements Cursor {

  @Override
  public boolean hasNext() {
    return marks.hasNext();
  }

  @Override
  public KeyValue next() {
    return new KeyValue(LocalKeys.keyOf(marks.next().key()), MergingCursor.DELETED);
  }

  @Override
  public void close() {
    marks.close();
  }
}
