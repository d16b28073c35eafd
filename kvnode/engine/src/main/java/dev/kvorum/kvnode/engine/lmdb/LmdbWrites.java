package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.Batch.Delete;
import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** Changes records within one write transaction. */
final class LmdbWrites {

  private final LmdbRecords lmdbRecords;
  private final Dbi<ByteBuffer> database;
  private final Txn<ByteBuffer> transaction;
  private long nextSpace;

  LmdbWrites(LmdbRecords lmdbRecords) {
    this.lmdbRecords = lmdbRecords;
    database = lmdbRecords.database();
    transaction = lmdbRecords.transaction();
    nextSpace = lmdbRecords.stored().nextSpace();
  }

  void apply(Change change) {
    switch (change) {
      case Put(byte[] key, byte[] value) -> put(key, value);
      case Delete(byte[] key) -> delete(key);
    }
  }

  /** Writes the metadata, after all changes; the caller commits. */
  void finish(AppliedPosition appliedPosition) {
    ByteBuffer place =
        database.reserve(
            transaction, lmdbRecords.direct(LongKeySpace.POSITION), TableMetadata.BYTES);
    new TableMetadata(appliedPosition, nextSpace).write(place);
  }

  void put(byte[] key, byte[] value) {
    LongKeySpace longKeySpace = LongKeySpace.ROOT;
    byte[] record = longKeySpace.record(key);
    while (LongKeySpace.isBranch(record)) {
      longKeySpace = longKeySpace.behind(record, spaceBehind(record));
      record = longKeySpace.record(key);
    }
    database.reserve(transaction, lmdbRecords.direct(record), value.length).put(value);
  }

  /** Also deletes branches that lead to an empty key space, so that they don't accumulate. */
  private void delete(byte[] key) {
    Deque<byte[]> branches = new ArrayDeque<>();
    LongKeySpace longKeySpace = LongKeySpace.ROOT;
    byte[] record = longKeySpace.record(key);
    while (LongKeySpace.isBranch(record)) {
      ByteBuffer number = database.get(transaction, lmdbRecords.direct(record));
      if (number == null) {
        return;
      }
      branches.push(record);
      longKeySpace = longKeySpace.behind(record, number.getLong());
      record = longKeySpace.record(key);
    }
    database.delete(transaction, lmdbRecords.direct(record));
    while (!branches.isEmpty() && isEmpty(record)) {
      record = branches.pop();
      database.delete(transaction, lmdbRecords.direct(record));
    }
  }

  /** Whether the key space of a deleted record is empty now. The record must not be of the root. */
  private boolean isEmpty(byte[] deleted) {
    byte[] prefix = Arrays.copyOf(deleted, 1 + Long.BYTES);
    LongKeySpace longKeySpace = new LongKeySpace(prefix, new byte[0]);
    try (Cursor<ByteBuffer> cursor = database.openCursor(transaction)) {
      return !cursor.get(lmdbRecords.direct(prefix), GetOp.MDB_SET_RANGE)
          || !longKeySpace.holds(LmdbRecords.bytes(cursor.key()));
    }
  }

  private long spaceBehind(byte[] branch) {
    ByteBuffer known = database.get(transaction, lmdbRecords.direct(branch));
    if (known != null) {
      return known.getLong();
    }
    long number = nextSpace++;
    database.reserve(transaction, lmdbRecords.direct(branch), Long.BYTES).putLong(number);
    return number;
  }
}
