package dev.kvorum.kvnode.engine.leveldb;

import java.io.IOException;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.env.Env;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.TableCache;
import org.iq80.leveldb.iterator.InternalTableIterator;
import org.iq80.leveldb.iterator.SliceIterator;
import org.iq80.leveldb.table.BytewiseComparator;
import org.iq80.leveldb.table.KeyValueFunction;
import org.iq80.leveldb.util.Slice;

/**
 * Gives compactions copies of the keys that they read. The library keeps the first and last key of
 * each new file, as slices of the blocks that they came from. With values of 500 kB that would keep
 * 40 % of all data on the heap. It also notes which file has failed a read.
 */
final class KeyCopyingTableCache extends TableCache {

  private final TableCache tables;

  /** The superclass stays empty: all calls of the library's versions go to {@code tables}. */
  KeyCopyingTableCache(TableCache tables, Env files) {
    super(files.toFile("."), 0, new BytewiseComparator(), new Options().cacheSize(0), files);
    this.tables = tables;
  }

  @Override
  public InternalTableIterator newIterator(long number, ReadOptions options) throws IOException {
    InternalTableIterator entries;
    try {
      entries = tables.newIterator(number, options);
    } catch (RuntimeException e) {
      throw LevelDbErrors.inTable(number, e);
    }
    boolean isCompaction = !options.fillCache();
    return isCompaction ? new KeyCopyingIterator(LevelDbInternals.sourceOf(entries)) : entries;
  }

  @Override
  public <T> T get(ReadOptions options, Slice key, FileMetaData file, KeyValueFunction<T> result) {
    try {
      return tables.get(options, key, file, result);
    } catch (RuntimeException e) {
      throw LevelDbErrors.inTable(file.getNumber(), e);
    }
  }

  @Override
  public long getApproximateOffsetOf(FileMetaData file, Slice key) {
    return tables.getApproximateOffsetOf(file, key);
  }

  @Override
  public void evict(long number) {
    tables.evict(number);
  }

  private static final class KeyCopyingIterator extends InternalTableIterator {
    KeyCopyingIterator(SliceIterator source) {
      super(source);
    }

    @Override
    public InternalKey key() {
      InternalKey key = super.key();
      boolean isInBlock = key.getUserKey().getRawArray().length > key.size();
      return isInBlock ? new InternalKey(key.encode()) : key;
    }
  }
}
