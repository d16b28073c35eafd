package dev.kvorum.kvnode.engine.lmdb;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/** Reads records within one transaction. One thread at a time uses it. */
final class LmdbRecords {

  private final Dbi<ByteBuffer> database;
  private final Txn<ByteBuffer> transaction;

  /** LMDB needs keys in memory outside the heap. */
  private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(LongKeySpace.KEY_BYTES_MAX);

  LmdbRecords(Dbi<ByteBuffer> database, Txn<ByteBuffer> transaction) {
    this.database = database;
    this.transaction = transaction;
  }

  Dbi<ByteBuffer> database() {
    return database;
  }

  Txn<ByteBuffer> transaction() {
    return transaction;
  }

  TableMetadata stored() {
    return Optional.ofNullable(database.get(transaction, direct(LongKeySpace.POSITION)))
        .map(TableMetadata::read)
        .orElse(TableMetadata.NEW);
  }

  Optional<byte[]> get(byte[] key) {
    LongKeySpace longKeySpace = LongKeySpace.ROOT;
    while (true) {
      byte[] record = longKeySpace.record(key);
      ByteBuffer found = database.get(transaction, direct(record));
      if (found == null) {
        return Optional.empty();
      }
      if (!LongKeySpace.isBranch(record)) {
        return Optional.of(bytes(found));
      }
      longKeySpace = longKeySpace.behind(record, found.getLong());
    }
  }

  /** Copies a key into the shared buffer. */
  ByteBuffer direct(byte[] record) {
    return keyBuffer.clear().put(record).flip();
  }

  static byte[] bytes(ByteBuffer found) {
    byte[] bytes = new byte[found.remaining()];
    found.get(found.position(), bytes);
    return bytes;
  }
}
