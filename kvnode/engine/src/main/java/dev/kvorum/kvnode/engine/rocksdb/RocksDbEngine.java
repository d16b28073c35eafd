package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The engine of a replica: reads and writes its column family, which a restore replaces by a new
 * one.
 */
public final class RocksDbEngine implements Engine {

  private final RocksDbStore store;
  private volatile ColumnFamily columnFamily;
  private volatile boolean closed;

  RocksDbEngine(RocksDbStore store, ColumnFamily columnFamily) {
    this.store = store;
    this.columnFamily = columnFamily;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    ColumnFamily used = acquire();
    try {
      return used.get(used.database().reads(), StoredKey.of(key));
    } finally {
      used.release();
    }
  }

  @Override
  public View view() {
    return new RocksDbView(acquire());
  }

  @Override
  public void apply(Batch batch) {
    ColumnFamily used = acquire();
    try {
      if (batch.appliedIndex() < used.appliedIndex()) {
        throw new IllegalArgumentException(
            used
                + " is at index "
                + used.appliedIndex()
                + " and can't go back to "
                + batch.appliedIndex());
      }
      used.apply(batch);
    } finally {
      used.release();
    }
  }

  @Override
  public boolean hasRoom() {
    ColumnFamily used = acquire();
    try {
      return used.database().hasRoom();
    } finally {
      used.release();
    }
  }

  @Override
  public long appliedIndex() {
    return open().appliedIndex();
  }

  @Override
  public void flush() {
    ColumnFamily used = acquire();
    try {
      used.flush();
    } finally {
      used.release();
    }
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    ColumnFamily used = acquire();
    try {
      used.compact(isCancelled);
    } finally {
      used.release();
    }
  }

  @Override
  public long durableIndex() {
    return open().durableIndex();
  }

  /**
   * {@inheritDoc}
   *
   * <p>The order makes this safe in a crash: add all pairs as table files, write the index, flush
   * it, drop the old family. A crash before the flush leaves a family without an index, which the
   * next start drops. A crash after it leaves two complete families, and the start keeps the newer
   * one.
   */
  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    ColumnFamily old = acquire();
    try {
      ColumnFamily restored = ColumnFamily.create(old.name().next(), old.database());
      try {
        TableFiles.fill(restored, pairs);
        restored.apply(new Batch(appliedIndex));
        restored.flush();
        restored.resetGarbage();
      } catch (Throwable e) {
        restored.discard();
        throw e;
      }
      store.replace(restored);
      columnFamily = restored;
      old.discard();
    } finally {
      old.release();
    }
  }

  @Override
  public long sizeBytes() {
    ColumnFamily used = acquire();
    try {
      return used.sizeBytes();
    } finally {
      used.release();
    }
  }

  @Override
  public long liveBytes() {
    ColumnFamily used = acquire();
    try {
      return used.liveBytes();
    } finally {
      used.release();
    }
  }

  @Override
  public long pairBytes() {
    return columnFamily.pairBytes();
  }

  @Override
  public long skippedVersions() {
    return columnFamily.skippedVersions().sum();
  }

  /**
   * Closes the engine but not the column family, which belongs to the store. Open views stay
   * usable.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      store.closed(columnFamily.name().replica());
    }
  }

  /** The current family. It can't be closed until the caller releases it. */
  private ColumnFamily acquire() {
    ColumnFamily used = open();
    while (!used.tryAcquire()) {
      Thread.onSpinWait(); // a restore has just replaced it
      used = open();
    }
    return used;
  }

  private ColumnFamily open() {
    if (closed) {
      throw new EngineException(Reason.CLOSED, "the engine of " + columnFamily + " is closed");
    }
    return columnFamily;
  }
}
