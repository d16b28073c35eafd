package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.rocksdb.AbstractSlice;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** A RocksDB iterator with the bounds of a range. It can move to another range and snapshot. */
final class BoundedIterator implements AutoCloseable {
  private final Bound lower;
  private final Optional<Bound> upper;
  private final ReadOptions reads;
  private final RocksIterator iterator;

  BoundedIterator(ColumnFamily family, Snapshot snapshot, KeyRange range) {
    lower = Bound.of(range.start());
    upper = range.openEnded() ? Optional.empty() : Optional.of(Bound.of(range.end()));
    reads = new ReadOptions().setSnapshot(snapshot).setIterateLowerBound(lower.slice());
    upper.ifPresent(bound -> reads.setIterateUpperBound(bound.slice()));
    iterator = family.iterator(reads);
  }

  RocksIterator iterator() {
    return iterator;
  }

  /** After false, the iterator can only be closed. A new one then reports any failure. */
  boolean tryReuse(Snapshot snapshot, KeyRange range) {
    if (upper.isEmpty() != range.openEnded()
        || !lower.trySet(range.start())
        || (upper.isPresent() && !upper.get().trySet(range.end()))) {
      return false;
    }
    try {
      iterator.status();
      iterator.refresh(snapshot);
      return true;
    } catch (RocksDBException e) {
      return false;
    }
  }

  @Override
  public void close() {
    iterator.close();
    reads.close();
    upper.ifPresent(bound -> bound.slice().close());
    lower.slice().close();
  }

  /**
   * @param buffer what the slice points to, if it can be changed
   */
  private record Bound(AbstractSlice<?> slice, Optional<ByteBuffer> buffer) {
    /** Small, because only the garbage collector frees a direct buffer. */
    private static final int BUFFER_BYTES = 128;

    static Bound of(byte[] key) {
      byte[] stored = StoredKey.of(key);
      if (stored.length > BUFFER_BYTES) {
        return new Bound(new Slice(stored), Optional.empty());
      }
      ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES).put(0, stored);
      return new Bound(new DirectSlice(buffer, stored.length), Optional.of(buffer));
    }

    boolean trySet(byte[] key) {
      byte[] stored = StoredKey.of(key);
      if (stored.length > BUFFER_BYTES || !(slice instanceof DirectSlice direct)) {
        return false;
      }
      buffer.orElseThrow().put(0, stored);
      direct.setLength(stored.length);
      return true;
    }
  }
}
