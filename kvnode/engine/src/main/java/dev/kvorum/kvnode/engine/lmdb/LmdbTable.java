package dev.kvorum.kvnode.engine.lmdb;

import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.Table;
import dev.kvorum.kvnode.engine.buffered.TableSnapshot;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/** An LMDB environment that uses only the unnamed database. */
final class LmdbTable implements Table {

  private final Path path;
  private final Env<ByteBuffer> environment;
  private final Dbi<ByteBuffer> database;
  private final ReaderPool readerPool;
  private final LongSupplier dirtyBytesMax;
  private final int pageBytes;
  private volatile long usedBytes;

  LmdbTable(Path path, Env<ByteBuffer> environment, LongSupplier dirtyBytesMax) {
    this.path = path;
    this.environment = environment;
    database = environment.dbiBuilder().unnamed().defaultComparator().open();
    readerPool = new ReaderPool(environment, database);
    this.dirtyBytesMax = dirtyBytesMax;
    pageBytes = environment.stat().pageSize;
    usedBytes = sizeBytes();
  }

  @Override
  public AppliedPosition position() {
    try (TableSnapshot tableSnapshot = read()) {
      return tableSnapshot.position();
    }
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    try {
      return readerPool.get(key);
    } catch (LmdbException e) {
      throw LmdbErrors.of("reading from " + this, e);
    }
  }

  @Override
  public TableSnapshot read() {
    try {
      return new LmdbSnapshot(toString(), readerPool.begin());
    } catch (LmdbException e) {
      throw LmdbErrors.of("reading from " + this, e);
    }
  }

  /** Durable when it returns, unless the environment was opened with {@code MDB_NOSYNC}. */
  @Override
  public void commit(Iterator<Change> changes, AppliedPosition appliedPosition) {
    try (Txn<ByteBuffer> transaction = environment.txnWrite()) {
      LmdbWrites lmdbWrites = new LmdbWrites(new LmdbRecords(database, transaction));
      changes.forEachRemaining(lmdbWrites::apply);
      lmdbWrites.finish(appliedPosition);
      transaction.commit();
      usedBytes = sizeBytes();
    } catch (LmdbException e) {
      throw LmdbErrors.ofCommit("flushing " + this, e, path.toFile().getUsableSpace());
    }
  }

  /**
   * LMDB copies each page that a commit changes into native memory, and keeps that memory until it
   * is closed. In a large table each change may have a page of its own.
   */
  @Override
  public double commitLoad(long changes, long bytes) {
    return (double) Math.min(changes * pageBytes, usedBytes + bytes) / dirtyBytesMax.getAsLong();
  }

  /** Syncs an environment that was opened with {@code MDB_NOSYNC}. */
  void sync() {
    try {
      environment.sync(true);
    } catch (LmdbException e) {
      throw LmdbErrors.of("flushing " + this, e);
    }
  }

  /** Without free pages: they are used again, but the file never shrinks. */
  @Override
  public long sizeBytes() {
    Stat stat = environment.stat();
    return stat.pageSize * (stat.branchPages + stat.leafPages + stat.overflowPages);
  }

  @Override
  public long unusedBytes() {
    try {
      return Math.max(0, Files.size(path.resolve("data.mdb")) - sizeBytes());
    } catch (IOException e) {
      throw FileErrors.of("measuring " + this, e);
    }
  }

  @Override
  public void close() {
    readerPool.close();
    environment.close();
    new CrashGuard(path).reset();
  }

  @Override
  public String toString() {
    return "LMDB in " + path;
  }
}
