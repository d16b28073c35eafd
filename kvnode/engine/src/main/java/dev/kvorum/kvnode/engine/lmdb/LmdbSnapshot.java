package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.TableSnapshot;
import dev.kvorum.kvnode.engine.disk.OpenCursors;
import java.util.Optional;
import org.lmdbjava.LmdbException;

/** A read transaction. LMDB keeps the pages that it sees until it is closed. */
final class LmdbSnapshot implements TableSnapshot {

  private final String where;
  private final LmdbRecords lmdbRecords;
  private final AppliedPosition appliedPosition;
  private final OpenCursors cursors = new OpenCursors();

  LmdbSnapshot(String where, LmdbRecords lmdbRecords) {
    this.where = where;
    this.lmdbRecords = lmdbRecords;
    appliedPosition = lmdbRecords.stored().position();
  }

  @Override
  public AppliedPosition position() {
    return appliedPosition;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    try {
      return lmdbRecords.get(key);
    } catch (LmdbException e) {
      throw LmdbErrors.of("reading from " + where, e);
    }
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    try {
      return cursors.add(new LmdbCursor(where, lmdbRecords, range, direction));
    } catch (LmdbException e) {
      throw LmdbErrors.of("scanning " + where, e);
    }
  }

  @Override
  public void close() {
    cursors.close();
    lmdbRecords.transaction().close();
  }
}
