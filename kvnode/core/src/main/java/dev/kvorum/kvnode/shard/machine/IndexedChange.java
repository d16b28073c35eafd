package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.KeyValue;
import java.util.Iterator;

/** A row of the change index with what its key in the engine says. */
record IndexedChange(long version, int hash, ChangedRow row) {

  static Iterator<IndexedChange> decode(Cursor rows) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public IndexedChange next() {
        KeyValue row = rows.next();
        return new IndexedChange(
            EngineKeys.versionOfChange(row.key()),
            EngineKeys.hashOfChange(row.key()),
            ChangedRow.decode(row.value()));
      }
    };
  }
}
