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
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot of one column family. Compactions keep what it sees until it is closed. */
final class RocksDbView implements View {

  private final ColumnFamily columnFamily;
  private final Snapshot snapshot;
  private final OpenCursors cursors = new OpenCursors();

  /** Made for the first get: a scan needs none. */
  private @Nullable ReadOptions reads;

  private OptionalLong appliedIndex = OptionalLong.empty();
  private boolean closed;

  /**
   * @param columnFamily acquired by the caller, released by {@link #close}
   */
  RocksDbView(ColumnFamily columnFamily) {
    this.columnFamily = columnFamily;
    snapshot = columnFamily.database().db().getSnapshot();
  }

  @Override
  public long appliedIndex() {
    if (appliedIndex.isEmpty()) {
      appliedIndex = OptionalLong.of(columnFamily.storedIndex(reads()).orElse(0L));
    }
    return appliedIndex.getAsLong();
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return columnFamily.get(reads(), StoredKey.of(key));
  }

  private ReadOptions reads() {
    checkOpen();
    if (reads == null) {
      reads = new ReadOptions().setSnapshot(snapshot);
    }
    return reads;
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
      if (reads != null) {
        reads.close();
      }
      columnFamily.database().db().releaseSnapshot(snapshot);
      columnFamily.release();
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new EngineException(Reason.CLOSED, "this view of " + columnFamily + " is closed");
    }
  }
}
