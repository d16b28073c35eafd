package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.TableBuilder;
import java.util.Collections;
import java.util.List;

/**
 * Fills a table with unsynced batches. The last batch is synced, and its log with it; earlier logs
 * were synced when they were closed.
 */
final class LevelDbTableBuilder implements TableBuilder {

  private final LevelDbTable table;

  LevelDbTableBuilder(LevelDbTable table) {
    this.table = table;
  }

  @Override
  public void add(List<KeyValue> pairs) {
    table.add(pairs.stream().map(pair -> new Put(pair.key(), pair.value())).toList());
  }

  @Override
  public void complete(AppliedPosition appliedPosition) {
    table.commit(Collections.emptyIterator(), appliedPosition);
  }

  @Override
  public void close() {
    table.close();
  }
}
