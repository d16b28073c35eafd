package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.disk.LibraryCursor;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.util.concurrent.ThreadLocalRandom;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * A RocksDB iterator with the bounds of the range, so that it doesn't read blocks and tombstones
 * outside.
 */
final class RocksDbCursor extends LibraryCursor {

  /** Counting replaced values takes two more native calls a row, so one of so many cursors does. */
  private static final int VERSION_SAMPLING = 16;

  /** An iterator that has read a longer value is not reused: it would keep a large block cached. */
  private static final int REUSED_VALUE_BYTES_MAX = 16 << 10;

  private final boolean countsVersions = ThreadLocalRandom.current().nextInt(VERSION_SAMPLING) == 0;
  private final ColumnFamily columnFamily;
  private final Direction direction;
  private final boolean hasEnd;
  private final BoundedIterator bounded;
  private final RocksIterator iterator;
  private boolean hasBegun;

  /**
   * The iterator moves only when the next pair is asked for, since many deletions may come first.
   */
  private boolean isMoveDue;

  private long skippedDeletions;
  private boolean isReusable = true;

  RocksDbCursor(ColumnFamily columnFamily, Snapshot snapshot, KeyRange range, Direction direction) {
    super(columnFamily);
    this.columnFamily = columnFamily;
    this.direction = direction;
    hasEnd = !range.openEnded();
    bounded = columnFamily.iterator(snapshot, range);
    iterator = bounded.iterator();
    isMoveDue = !range.isEmpty();
  }

  @Override
  public long skippedDeletions() {
    return skippedDeletions;
  }

  @Override
  protected boolean isOnPair() {
    if (isMoveDue && hasEnd) {
      moveAndCount();
    } else if (isMoveDue) {
      move(); // scans without an end record no gaps
    }
    return iterator.isValid() || throwIfFailed();
  }

  @Override
  protected KeyValue take() {
    isMoveDue = true;
    byte[] value = iterator.value();
    isReusable &= value.length <= REUSED_VALUE_BYTES_MAX;
    return new KeyValue(StoredKey.original(iterator.key()), value);
  }

  @Override
  protected void release() {
    if (!isReusable || !columnFamily.database().idleIterators().offer(columnFamily, bounded)) {
      bounded.close();
    }
  }

  /**
   * RocksDB counts for each native thread, and a virtual thread stays on its own in this method.
   */
  private void moveAndCount() {
    RocksDB db = columnFamily.database().db();
    db.setPerfLevel(PerfLevel.ENABLE_COUNT);
    PerfContext counts = db.getPerfContext();
    long before = counts.getInternalDeleteSkippedCount();
    if (countsVersions) {
      moveAndCountVersions(counts);
    } else {
      move();
    }
    skippedDeletions += counts.getInternalDeleteSkippedCount() - before;
    db.setPerfLevel(PerfLevel.DISABLE);
  }

  /** RocksDB also counts the pair that a move leaves. */
  private void moveAndCountVersions(PerfContext counts) {
    long before = counts.getInternalKeySkippedCount();
    move();
    long versions = counts.getInternalKeySkippedCount() - before - 1;
    if (versions > 0) {
      columnFamily.skippedVersions().add(versions * VERSION_SAMPLING);
    }
  }

  private void move() {
    if (!hasBegun) {
      goToBegin();
    } else if (direction == Direction.FORWARD) {
      iterator.next();
    } else {
      iterator.prev();
    }
    hasBegun = true;
    isMoveDue = false;
  }

  private void goToBegin() {
    switch (direction) {
      case FORWARD -> iterator.seekToFirst();
      case REVERSE -> iterator.seekToLast();
    }
  }

  /**
   * Throws if the iterator has stopped because of an error and not at the end of the range.
   * Otherwise returns false.
   */
  private boolean throwIfFailed() {
    try {
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("scanning " + columnFamily, e);
    }
  }
}
