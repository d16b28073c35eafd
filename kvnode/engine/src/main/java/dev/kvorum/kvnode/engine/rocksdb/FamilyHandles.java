package dev.kvorum.kvnode.engine.rocksdb;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Creates and closes the handles of column families. RocksDB's Java class keeps them in a list that
 * is not thread-safe, and a handle that is closed directly stays in that list. Thread-safe.
 */
final class FamilyHandles {

  private final RocksDB db;
  private final ReentrantLock listLock = new ReentrantLock();
  private final Queue<ColumnFamilyHandle> unused = new ConcurrentLinkedQueue<>();

  FamilyHandles(RocksDB db) {
    this.db = db;
  }

  ColumnFamilyHandle create(ColumnFamilyDescriptor family) throws RocksDBException {
    listLock.lock();
    try {
      return db.createColumnFamily(family);
    } finally {
      listLock.unlock();
      closeUnused();
    }
  }

  /** Doesn't wait for a creation, which syncs files: the creating thread then closes the handle. */
  void close(ColumnFamilyHandle handle) {
    unused.add(handle);
    closeUnused();
  }

  private void closeUnused() {
    while (!unused.isEmpty() && listLock.tryLock()) {
      try {
        Optional.ofNullable(unused.poll()).ifPresent(db::destroyColumnFamilyHandle);
      } finally {
        listLock.unlock();
      }
    }
  }
}
