package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.disk.ReferenceCount;
import dev.kvorum.kvnode.engine.disk.Trash;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;

/** The table of a replica since its last restore. The last user that releases it closes it. */
final class Generation {

  private static final System.Logger LOG = System.getLogger(Generation.class.getName());

  private final GenerationDirectory generationDirectory;
  private final Table table;
  private final ReferenceCount referenceCount = new ReferenceCount(this::close);

  /** The position of the last commit. */
  private volatile AppliedPosition durable;

  /** Present once the table is discarded. */
  private volatile Optional<Consumer<GenerationDirectory>> deletion = Optional.empty();

  /** The thread that has discarded a large table. No other user may be held up by its deletion. */
  private volatile Optional<Thread> deleter = Optional.empty();

  Generation(GenerationDirectory generationDirectory, Table table) {
    this.generationDirectory = generationDirectory;
    this.table = table;
    durable = table.position();
  }

  GenerationDirectory home() {
    return generationDirectory;
  }

  boolean tryAcquire() {
    return referenceCount.tryAcquire();
  }

  void release() {
    referenceCount.release();
  }

  AppliedPosition durable() {
    return durable;
  }

  Optional<byte[]> get(byte[] key) {
    return table.get(key);
  }

  TableSnapshot read() {
    return table.read();
  }

  void commit(Iterator<Change> changes, AppliedPosition appliedPosition) {
    table.commit(changes, appliedPosition);
    durable = appliedPosition;
  }

  Table table() {
    return table;
  }

  long sizeBytes() {
    return table.sizeBytes();
  }

  /**
   * Marks the table as void, so that no start opens it, and releases the caller's reference. The
   * last user deletes the files.
   */
  void discard(Consumer<GenerationDirectory> deletion) {
    try {
      generationDirectory.markVoid();
      this.deletion = Optional.of(deletion);
      if (generationDirectory.isLarge()) {
        deleter = Optional.of(Thread.currentThread());
      }
    } finally {
      release();
    }
  }

  @Override
  public String toString() {
    return generationDirectory.toString();
  }

  private void close() {
    if (deleter.filter(thread -> !thread.equals(Thread.currentThread())).isPresent()) {
      Trash.DELETIONS.execute(this::closeNow);
    } else {
      closeNow();
    }
  }

  private void closeNow() {
    try {
      table.close();
      deletion.ifPresent(this::delete);
    } finally {
      generationDirectory.tableClosed();
    }
  }

  /**
   * Only logs a failure: the table is void already, and the last reader must not get an error for
   * it.
   */
  private void delete(Consumer<GenerationDirectory> how) {
    try {
      how.accept(generationDirectory);
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "an old state can't be deleted before the next start: " + e.getMessage());
    }
  }
}
