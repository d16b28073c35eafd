package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.GarbageEstimate;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replica: a table on disk and the changes in memory that are not flushed yet. It
 * stays with the store while its engine is closed and opened again.
 */
final class BufferedReplica {

  private static final System.Logger LOG = System.getLogger(BufferedReplica.class.getName());

  /** A table is copied if that frees more than its size divided by this. */
  private static final int UNUSED_SHARE = 16;

  /** Even a new table has some unused pages. */
  private static final long UNUSED_BYTES_MIN = 128 << 10;

  private final StoreDirectory storeDirectory;
  private final TableLibrary tableLibrary;
  private final WriteBufferLimit buffers;

  /** The next batch must not block, even if another replica's thread has taken the room since. */
  private volatile boolean isRoomPromised;

  /**
   * Held during a commit to the table and while the table is replaced. Fair, so that flushes get
   * their turn between the slices of a copy.
   */
  private final ReentrantLock commits = new ReentrantLock(true);

  /** Held during a compaction. */
  private final ReentrantLock compactions = new ReentrantLock();

  /** The copy that a compaction is making. Guarded by {@code commits}. */
  private Optional<TableCopy> copy = Optional.empty();

  private final GarbageEstimate garbage;

  /** Only the applying and the flushing thread replace it, under this object's monitor. */
  private volatile BufferedState bufferedState;

  private volatile boolean closed;

  /** Why its changes can never be flushed. They no longer count against the limit then. */
  private volatile @Nullable EngineException damage;

  BufferedReplica(
      Generation generation,
      StoreDirectory storeDirectory,
      TableLibrary tableLibrary,
      WriteBufferLimit buffers) {
    this.storeDirectory = storeDirectory;
    this.tableLibrary = tableLibrary;
    this.buffers = buffers;
    bufferedState = BufferedState.of(generation);
    garbage = new GarbageEstimate(generation.sizeBytes());
    buffers.add(this);
  }

  AppliedPosition position() {
    return bufferedState.position();
  }

  long durableIndex() {
    return bufferedState.generation().durable().appliedIndex();
  }

  long bufferedBytes() {
    return bufferedState.bufferedBytes();
  }

  /** The {@link Table#commitLoad} of the changes that no flush has taken yet. */
  double commitLoad() {
    BufferedState seen = bufferedState;
    return seen.generation().table().commitLoad(seen.active().count(), seen.active().bytes());
  }

  /**
   * Reads the layers before the table. Changes that a flush moves into the table meanwhile are
   * found there, and all that the table has beyond {@code seen} was visible to readers before it
   * was flushed.
   */
  Optional<byte[]> get(byte[] key) {
    BufferedState seen = acquire();
    try {
      Optional<byte[]> change = seen.change(key);
      return change.isPresent() ? BufferedState.valueOf(change.get()) : seen.generation().get(key);
    } finally {
      seen.generation().release();
    }
  }

  View view() {
    while (true) {
      BufferedState seen = acquire();
      try {
        TableSnapshot tableSnapshot = seen.generation().read();
        if (tableSnapshot.position().sequence() <= seen.position().sequence()) {
          return new BufferedView(seen, tableSnapshot);
        }
        tableSnapshot.close(); // a flush is ahead of this state: take a newer one
      } catch (RuntimeException e) {
        seen.generation().release();
        throw e;
      }
      seen.generation().release();
    }
  }

  boolean hasRoom() {
    checkUndamaged();
    boolean hasRoom = buffers.hasRoom(this);
    isRoomPromised = hasRoom;
    return hasRoom;
  }

  void apply(Batch batch) {
    if (!isRoomPromised) {
      buffers.awaitRoom(this);
    }
    isRoomPromised = false;
    GarbageEstimate.Sample sample = garbage.sample(batch, this::get);
    long added;
    synchronized (this) {
      checkOpen();
      checkUndamaged();
      BufferedState before = bufferedState;
      if (batch.appliedIndex() < before.position().appliedIndex()) {
        throw new IllegalArgumentException(
            before.generation()
                + " is at index "
                + before.position().appliedIndex()
                + " and can't go back to "
                + batch.appliedIndex());
      }
      BufferedState after = before.with(batch);
      added = after.bufferedBytes() - before.bufferedBytes();
      bufferedState = after;
    }
    garbage.add(sample);
    buffers.changed(added);
    buffers.flushIfDue(this);
  }

  void flush() {
    if (!flushUnlessClosed()) {
      checkOpen();
    }
  }

  /** Damage fails this replica only, and not the one that waits for the room. */
  void flushToMakeRoom() {
    commits.lock();
    try {
      var _ = flushUnlessClosed();
    } catch (EngineException e) {
      e.throwUnlessDamage();
      boolean wasCounted = damage == null;
      synchronized (this) {
        damage = e;
      }
      if (wasCounted) {
        leaveLimit();
      }
    } finally {
      commits.unlock();
    }
  }

  /** Flushes unless the replica was closed or dropped meanwhile; returns whether it did. */
  private boolean flushUnlessClosed() {
    commits.lock();
    try {
      if (closed) {
        return false;
      }
      checkUndamaged();
      Generation generation = acquire().generation();
      try {
        long target = bufferedState.position().sequence();
        while (generation.durable().sequence() < target) {
          commitFrozen();
        }
        return true;
      } finally {
        generation.release();
      }
    } finally {
      commits.unlock();
    }
  }

  /**
   * The new state is complete and on the disk before the old one is touched, so that gets, views
   * and a start after a crash find either the old state or the new one.
   */
  void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    checkOpen();
    GenerationDirectory generationDirectory =
        storeDirectory.next(bufferedState.generation().home().name().replica());
    generationDirectory.make(tableLibrary, pairs, appliedIndex);
    Generation restored = generationDirectory.openNew(tableLibrary);
    Generation old;
    long forgotten;
    commits.lock();
    try {
      synchronized (this) {
        old = bufferedState.generation();
        forgotten = bufferedState.bufferedBytes();
        bufferedState = BufferedState.of(restored);
      }
    } finally {
      commits.unlock();
    }
    buffers.changed(-forgotten);
    garbage.reclaimed(garbage.mark(), restored.sizeBytes());
    forget(old);
  }

  void compact(BooleanSupplier isCancelled) {
    compactions.lock();
    try {
      long mark = garbage.mark();
      flush();
      Generation generation = acquire().generation();
      try {
        Table table = generation.table();
        table.compact(isCancelled);
        if (table.unusedBytes() > Math.max(UNUSED_BYTES_MIN, table.sizeBytes() / UNUSED_SHARE)) {
          replaceByCopy(generation.home().name().replica(), isCancelled);
        }
      } finally {
        generation.release();
      }
      if (!isCancelled.getAsBoolean()) {
        garbage.reclaimed(mark, sizeBytes());
      }
    } finally {
      compactions.unlock();
    }
  }

  long sizeBytes() {
    return measure(Table::sizeBytes);
  }

  long allocatedBytes() {
    return measure(table -> table.sizeBytes() + table.unusedBytes());
  }

  long liveBytes() {
    long size = sizeBytes();
    return size - garbage.garbageBytes(size);
  }

  private long measure(ToLongFunction<Table> tableBytes) {
    checkUndamaged();
    BufferedState seen = acquire();
    try {
      return tableBytes.applyAsLong(seen.generation().table()) + seen.bufferedBytes();
    } finally {
      seen.generation().release();
    }
  }

  /** Discards what is buffered. No thread applies batches any more. */
  void close() {
    if (end()) {
      bufferedState.generation().release();
    }
  }

  void drop() {
    if (end()) {
      bufferedState.generation().discard(GenerationDirectory::deleteWithoutWaiting);
    }
  }

  /**
   * Waits for a running commit. Otherwise both would subtract the same bytes from the buffer limit.
   */
  private boolean end() {
    commits.lock();
    try {
      if (closed) {
        return false;
      }
      synchronized (this) {
        closed = true;
      }
      if (damage == null) {
        leaveLimit();
      }
      return true;
    } finally {
      commits.unlock();
    }
  }

  private void replaceByCopy(long replica, BooleanSupplier isCancelled) {
    try (var running = new TableCopy(tableLibrary, storeDirectory.next(replica))) {
      try {
        boolean isReplaced = false;
        while (!isReplaced && !isCancelled.getAsBoolean()) {
          isReplaced = copySlice(running);
        }
      } finally {
        commits.lock();
        try {
          copy = Optional.empty();
        } finally {
          commits.unlock();
        }
      }
    }
  }

  /** Returns whether the copy is complete and has replaced the table. */
  private boolean copySlice(TableCopy running) {
    Generation old;
    commits.lock();
    try {
      checkOpen();
      copy = Optional.of(running);
      old = bufferedState.generation();
      if (!running.copySlice(old)) {
        return false;
      }
      copy = Optional.empty();
      Generation finished = running.finish();
      synchronized (this) {
        bufferedState = new BufferedState(finished, bufferedState.frozen(), bufferedState.active());
      }
    } finally {
      commits.unlock();
    }
    forget(old);
    return true;
  }

  private void commitFrozen() {
    long mark = garbage.mark();
    BufferedState frozen;
    synchronized (this) {
      frozen = bufferedState.freeze();
      bufferedState = frozen;
    }
    frozen.generation().commit(frozen.frozen().inOrder(KeyRange.ALL), frozen.frozen().position());
    copy.ifPresent(running -> running.follow(frozen.frozen()));
    synchronized (this) {
      bufferedState = bufferedState.withoutFrozen();
    }
    buffers.changed(-frozen.frozen().bytes());
    if (!frozen.generation().table().keepsGarbage()) {
      garbage.reclaimed(mark, sizeBytes());
    }
  }

  /** Only logs a failure: the next generation is already in place. */
  private static void forget(Generation old) {
    try {
      old.discard(GenerationDirectory::delete); // the next restore may need the space
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "an old state can't be deleted before the next start: " + e.getMessage());
    }
  }

  /** The current state. Its table can't be closed until the caller releases it. */
  private BufferedState acquire() {
    checkOpen();
    BufferedState seen = bufferedState;
    while (!seen.generation().tryAcquire()) {
      Thread.onSpinWait(); // a restore has just replaced it
      checkOpen();
      seen = bufferedState;
    }
    return seen;
  }

  private void leaveLimit() {
    buffers.remove(this);
    buffers.changed(-bufferedState.bufferedBytes());
  }

  private void checkUndamaged() {
    EngineException found = damage;
    if (found != null) {
      throw found.again();
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new EngineException(Reason.CLOSED, bufferedState.generation() + " is closed");
    }
  }
}
