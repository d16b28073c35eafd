package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.disk.LibraryCursor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;

/**
 * Scans a range with one LMDB cursor. At a branch record it scans the key space behind the branch
 * and then continues after the branch.
 */
final class LmdbCursor extends LibraryCursor {

  /** A key space and the branch record that leads to it; empty for the root. */
  private record Entered(LongKeySpace space, byte[] branch) {}

  private final String where;
  private final LmdbRecords lmdbRecords;
  private final KeyRange range;
  private final Direction direction;
  private final org.lmdbjava.Cursor<ByteBuffer> cursor;
  private final Deque<Entered> entered = new ArrayDeque<>();
  private Optional<KeyValue> next = Optional.empty();

  LmdbCursor(String where, LmdbRecords lmdbRecords, KeyRange range, Direction direction) {
    super(where);
    this.where = where;
    this.lmdbRecords = lmdbRecords;
    this.range = range;
    this.direction = direction;
    cursor = lmdbRecords.database().openCursor(lmdbRecords.transaction());
    if (!range.isEmpty()) {
      entered.push(new Entered(LongKeySpace.ROOT, new byte[0]));
      settle(
          switch (direction) {
            case FORWARD -> seek(range.start());
            case REVERSE -> range.openEnded() ? toLast(LongKeySpace.ROOT) : seek(range.end());
          });
    }
  }

  @Override
  protected boolean isOnPair() {
    return next.isPresent();
  }

  @Override
  protected KeyValue take() {
    KeyValue pair = next.orElseThrow();
    try {
      settle(step());
    } catch (LmdbException e) {
      throw LmdbErrors.of("scanning " + where, e);
    }
    return pair;
  }

  @Override
  protected void release() {
    cursor.close();
  }

  /**
   * Moves to the first record at or after this key, or in reverse to the last one before it, and
   * enters the key spaces on the way. Returns false if there is no such record.
   */
  private boolean seek(byte[] key) {
    while (true) {
      LongKeySpace longKeySpace = entered.element().space();
      byte[] record = longKeySpace.record(key);
      boolean found = cursor.get(lmdbRecords.direct(record), GetOp.MDB_SET_RANGE);
      if (found && LongKeySpace.isBranch(record) && Arrays.equals(record, here())) {
        enter(longKeySpace, record);
        continue;
      }
      return switch (direction) {
        case FORWARD -> found;
        case REVERSE -> found ? cursor.prev() : cursor.last();
      };
    }
  }

  /**
   * Moves from the current record to the next pair: enters branches and leaves key spaces at their
   * end.
   */
  private void settle(boolean onRecord) {
    boolean found = onRecord;
    while (true) {
      LongKeySpace longKeySpace = entered.element().space();
      if (!found || !longKeySpace.holds(here())) {
        if (entered.size() == 1) {
          next = Optional.empty();
          return;
        }
        cursor.get(lmdbRecords.direct(entered.pop().branch()), GetOp.MDB_SET_KEY);
        found = step();
      } else if (LongKeySpace.isBranch(here())) {
        LongKeySpace behind = enter(longKeySpace, here());
        found =
            switch (direction) {
              case FORWARD -> cursor.get(lmdbRecords.direct(behind.prefix()), GetOp.MDB_SET_RANGE);
              case REVERSE -> toLast(behind);
            };
      } else {
        byte[] key = longKeySpace.key(here());
        next =
            range.contains(key)
                ? Optional.of(new KeyValue(key, LmdbRecords.bytes(cursor.val())))
                : Optional.empty();
        return;
      }
    }
  }

  private boolean step() {
    return switch (direction) {
      case FORWARD -> cursor.next();
      case REVERSE -> cursor.prev();
    };
  }

  private LongKeySpace enter(LongKeySpace longKeySpace, byte[] branch) {
    LongKeySpace behind = longKeySpace.behind(branch, cursor.val().getLong(0));
    entered.push(new Entered(behind, branch));
    return behind;
  }

  /** Moves to the last record of this key space or, if it is empty, to the record before it. */
  private boolean toLast(LongKeySpace longKeySpace) {
    return cursor.get(lmdbRecords.direct(longKeySpace.end()), GetOp.MDB_SET_RANGE)
        ? cursor.prev()
        : cursor.last();
  }

  private byte[] here() {
    return LmdbRecords.bytes(cursor.key());
  }
}
