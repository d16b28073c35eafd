package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.lmdb.LmdbTables;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** A library whose commits wait until a test lets them continue or fail. */
final class PausableTables implements TableLibrary {

  /** Has one permit for each commit that has begun. */
  final Semaphore begun = new Semaphore(0);

  /** Has one permit for each commit that may continue. */
  final Semaphore allowed = new Semaphore(0);

  /** A commit runs this first when it continues. */
  volatile Runnable first = () -> {};

  private final TableLibrary tableLibrary = new LmdbTables();

  @Override
  public String name() {
    return tableLibrary.name();
  }

  @Override
  public Table open(Path directory) {
    return new HeldTable(tableLibrary.open(directory));
  }

  @Override
  public TableBuilder create(Path directory) {
    return tableLibrary.create(directory);
  }

  private final class HeldTable implements Table {
    private final Table table;

    HeldTable(Table table) {
      this.table = table;
    }

    @Override
    public AppliedPosition position() {
      return table.position();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      return table.get(key);
    }

    @Override
    public TableSnapshot read() {
      return table.read();
    }

    @Override
    public void commit(Iterator<Change> changes, AppliedPosition appliedPosition) {
      begun.release();
      allowed.acquireUninterruptibly();
      first.run();
      table.commit(changes, appliedPosition);
    }

    @Override
    public long sizeBytes() {
      return table.sizeBytes();
    }

    @Override
    public void close() {
      table.close();
    }
  }
}
