package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.TableBuilder;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Fills a table without syncing and syncs it at the end. A crash before may damage it, but no start
 * opens an incomplete table.
 */
final class LmdbTableBuilder implements TableBuilder {

  private final Path directory;
  private final LmdbTable table;

  LmdbTableBuilder(Path directory, LmdbTable unsynced) {
    this.directory = directory;
    table = unsynced;
  }

  @Override
  public void add(List<KeyValue> pairs) {
    Iterator<Change> puts =
        pairs.stream().<Change>map(pair -> new Put(pair.key(), pair.value())).iterator();
    table.commit(puts, AppliedPosition.NEW);
  }

  @Override
  public void complete(AppliedPosition appliedPosition) {
    table.commit(Collections.emptyIterator(), appliedPosition);
    table.sync();
    try {
      Directories.force(directory);
    } catch (IOException e) {
      throw FileErrors.of("filling " + table, e);
    }
  }

  @Override
  public void close() {
    table.close();
  }
}
