package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.TableSnapshot;
import dev.kvorum.kvnode.engine.disk.OpenCursors;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.io.IOException;
import java.util.Optional;
import org.iq80.leveldb.impl.InternalKey;
import org.iq80.leveldb.impl.ValueType;
import org.iq80.leveldb.iterator.InternalIterator;
import org.iq80.leveldb.util.Slice;

/**
 * A snapshot by one LevelDB iterator, which keeps the files and memtables that exist at its
 * creation. All gets and cursors share this iterator, because a second one would show a later
 * state.
 *
 * <p>It never uses the library's own snapshots. Otherwise, in its version 1.2:
 *
 * <ol>
 *   <li>A compaction keeps what the snapshot sees, and writes the deletion of a key at the end of
 *       one file and the key's older value at the begin of the next.
 *   <li>The snapshot is closed. Another compaction takes the first file without the second, finds
 *       nothing in lower levels that the deletion hides, and drops it.
 *   <li>The old value is visible again.
 * </ol>
 */
final class LevelDbSnapshot implements TableSnapshot {

  private final LevelDbTable table;
  private final InternalIterator iterator;
  private final long sequence;
  private final AppliedPosition appliedPosition;
  private final OpenCursors cursors = new OpenCursors();

  /** The user that moved the iterator last: a cursor, or this object for gets. */
  private Object mover = this;

  LevelDbSnapshot(LevelDbTable table) {
    this.table = table;
    if (!table.tryAcquire()) {
      throw new IllegalStateException(table + " is closed");
    }
    try {
      LevelDbInternals.Entries entries = table.internals().entries(LevelDbTable.NEWEST);
      iterator = entries.iterator();
      sequence = entries.sequence();
    } catch (RuntimeException e) {
      table.close();
      throw LevelDbErrors.of("reading from " + table, e);
    }
    try {
      appliedPosition = LevelDbTable.position(find(StoredKey.APPLIED_INDEX));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public AppliedPosition position() {
    return appliedPosition;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return find(StoredKey.of(key));
  }

  @Override
  public Cursor scan(KeyRange range, Direction direction) {
    try {
      return cursors.add(new LevelDbCursor(this, range, direction));
    } catch (RuntimeException e) {
      throw LevelDbErrors.of("scanning " + table, e);
    }
  }

  @Override
  public void close() {
    cursors.close();
    try (table) {
      iterator.close();
    } catch (IOException | RuntimeException e) {
      throw LevelDbErrors.of("closing a view of " + table, e);
    }
  }

  /** Returns the iterator to a user that is going to move it. */
  InternalIterator iteratorFor(Object newMover) {
    mover = newMover;
    return iterator;
  }

  /** Whether an entry of the iterator was written before this snapshot. */
  boolean sees(InternalKey entry) {
    return entry.getSequenceNumber() <= sequence;
  }

  /** Whether this user was the last one to move the iterator. */
  boolean wasLeftBy(Object formerMover) {
    return mover == formerMover;
  }

  @Override
  public String toString() {
    return table.toString();
  }

  private Optional<byte[]> find(byte[] stored) {
    try {
      InternalIterator here = iteratorFor(this);
      var key = new Slice(stored);
      return here.seek(new InternalKey(key, sequence, ValueType.VALUE))
              && here.key().getUserKey().equals(key)
              && here.key().getValueType() == ValueType.VALUE
          ? Optional.of(here.value().getBytes())
          : Optional.empty();
    } catch (RuntimeException e) {
      throw LevelDbErrors.of("reading from " + table, e);
    }
  }
}
