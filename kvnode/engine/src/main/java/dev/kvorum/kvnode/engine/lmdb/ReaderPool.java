package dev.kvorum.kvnode.engine.lmdb;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/**
 * Reuses read transactions for gets, because beginning a new one takes a lock and a slot of LMDB's
 * reader table.
 */
final class ReaderPool {

  private final Env<ByteBuffer> environment;
  private final Dbi<ByteBuffer> database;

  /** Reset transactions, which keep no pages. */
  private final ConcurrentLinkedDeque<LmdbRecords> idle = new ConcurrentLinkedDeque<>();

  ReaderPool(Env<ByteBuffer> environment, Dbi<ByteBuffer> database) {
    this.environment = environment;
    this.database = database;
  }

  Optional<byte[]> get(byte[] key) {
    LmdbRecords lmdbRecords = begin();
    try {
      return lmdbRecords.get(key);
    } finally {
      lmdbRecords.transaction().reset();
      idle.push(lmdbRecords);
    }
  }

  /** Begins a transaction that sees the last commit; the caller closes it. */
  LmdbRecords begin() {
    LmdbRecords lmdbRecords = idle.poll();
    if (lmdbRecords == null) {
      return new LmdbRecords(database, environment.txnRead());
    }
    lmdbRecords.transaction().renew();
    return lmdbRecords;
  }

  /** Closes all transactions. There must be no readers left. */
  void close() {
    for (LmdbRecords lmdbRecords = idle.poll(); lmdbRecords != null; lmdbRecords = idle.poll()) {
      Txn<ByteBuffer> transaction = lmdbRecords.transaction();
      transaction.renew(); // closing a reset transaction would not free it
      transaction.close();
    }
  }
}
