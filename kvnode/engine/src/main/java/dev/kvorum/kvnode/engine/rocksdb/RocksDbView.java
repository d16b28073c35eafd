package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.OpenCursors;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot of one column family. Compactions keep what it sees until it is closed. */
final class RocksDbView implements View {

  private final ColumnFamily columnFamily;
  private final Snapshot snapshot;
  private final ReadOptions reads;
  private final long appliedIndex;
  private final OpenCursors cursors = new OpenCursors();
  private boolean closed;

  private RocksDbView(
      ColumnFamily columnFamily, Snapshot snapshot, ReadOptions reads, long appliedIndex) {
    this.columnFamily = columnFamily;
    this.snapshot = snapshot;
    this.reads = reads;
    this.appliedIndex = appliedIndex;
  }

  /**
   * @param columnFamily acquired by the caller, released by {@link #close}
   */
  static RocksDbView of(ColumnFamily columnFamily) {
    Snapshot snapshot = columnFamily.database().db().getSnapshot();
    ReadOptions reads = new ReadOptions().setSnapshot(snapshot);
    try {
      return new RocksDbView(
          columnFamily, snapshot, reads, columnFamily.storedIndex(reads).orElse(0L));
    } catch (RuntimeException e) {
      release(columnFamily, snapshot, reads);
      throw e;
    }
  }

  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    checkOpen();
    return columnFamily.get(reads, StoredKey.of(key));
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    checkOpen();
    return cursors.add(new RocksDbCursor(columnFamily, snapshot, range, direction));
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      cursors.close();
      release(columnFamily, snapshot, reads);
    }
  }

  private static void release(ColumnFamily columnFamily, Snapshot snapshot, ReadOptions reads) {
    reads.close();
    columnFamily.database().db().releaseSnapshot(snapshot);
    columnFamily.release();
  }

  private void checkOpen() {
    if (closed) {
      throw new EngineException(Reason.CLOSED, "this view of " + columnFamily + " is closed");
    }
  }
}
