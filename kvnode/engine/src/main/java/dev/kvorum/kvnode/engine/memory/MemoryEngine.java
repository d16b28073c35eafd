package dev.kvorum.kvnode.engine.memory;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.Batch.Delete;
import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.VersionedCell.Deleted;
import dev.kvorum.kvnode.engine.memory.VersionedCell.Present;
import dev.kvorum.kvnode.engine.tree.SortedChanges;
import dev.kvorum.kvnode.engine.tree.Tree;
import java.util.Iterator;
import java.util.Optional;

/**
 * An engine that keeps all pairs on the heap. Readers take no lock and never wait for the writer.
 */
public final class MemoryEngine implements Engine {

  /**
   * Heap for each pair beside its bytes: headers of both arrays, key, cell and map node, and the
   * slots in table and leaf.
   */
  private static final int PAIR_OVERHEAD_BYTES = 150;

  private static final StepSize RESTORE_CHUNK_PAIRS =
      new StepSize("pairs restored together", 4096, 1);

  private final long replica;
  private final Runnable whenClosed;
  private final OpenViews views = new OpenViews();
  private volatile MemoryState memoryState = MemoryState.empty(0);
  private volatile boolean closed;
  private volatile long restoredBytes;

  MemoryEngine(long replica, Runnable whenClosed) {
    this.replica = replica;
    this.whenClosed = whenClosed;
  }

  /**
   * {@inheritDoc}
   *
   * <p>Reads the published state before the cell. If the cell is newer than that state, its batch
   * was not published when this read began, and the answer comes from the state's tree. Otherwise a
   * reader could see the new value of one key of a batch and then the old value of another.
   */
  @Override
  public Optional<byte[]> get(byte[] key) {
    MemoryState seen = state();
    VersionedCell versionedCell = seen.points().get(new HashedKey(key));
    if (versionedCell == null) {
      return Optional.empty();
    }
    if (versionedCell.sequence() > seen.sequence()) {
      return seen.pairs().get(key);
    }
    return switch (versionedCell) {
      case Present(long _, byte[] value) -> Optional.of(value);
      case Deleted _ -> Optional.empty();
    };
  }

  @Override
  public View view() {
    return state().view(views);
  }

  @Override
  public void apply(Batch batch) {
    MemoryState before = state();
    if (batch.appliedIndex() < before.appliedIndex()) {
      throw new IllegalArgumentException(
          "replica "
              + replica
              + " is at index "
              + before.appliedIndex()
              + " and can't go back to "
              + batch.appliedIndex());
    }
    SortedChanges sortedChanges = SortedChanges.of(batch.changes());
    MemoryState after = merged(before, sortedChanges, batch.appliedIndex());
    memoryState = after;
    forgetDeleted(after, sortedChanges);
  }

  @Override
  public long appliedIndex() {
    return state().appliedIndex();
  }

  /** Does nothing: there is no disk. */
  @Override
  public void flush() {}

  @Override
  public long durableIndex() {
    return 0;
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    try {
      MemoryState restored = read(pairs, appliedIndex);
      views.dropped(memoryState.bytes());
      memoryState = restored;
    } finally {
      restoredBytes = 0;
    }
  }

  private MemoryState read(Iterator<KeyValue> pairs, long appliedIndex) {
    MemoryState restored = MemoryState.empty(state().sequence() + 1);
    while (pairs.hasNext()) {
      Batch chunk = new Batch(appliedIndex);
      while (pairs.hasNext() && chunk.changes().size() < RESTORE_CHUNK_PAIRS.get()) {
        KeyValue pair = pairs.next();
        chunk.put(pair.key(), pair.value());
      }
      restored = merged(restored, SortedChanges.of(chunk.changes()), appliedIndex);
      restoredBytes = restored.bytes();
    }
    return new MemoryState(
        restored.sequence(), appliedIndex, restored.bytes(), restored.pairs(), restored.points());
  }

  @Override
  public long sizeBytes() {
    return state().bytes();
  }

  @Override
  public long pinnedHeapBytes() {
    return views.pinnedBytes() + restoredBytes;
  }

  /** Discards the state. Open views stay usable until they are closed. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      memoryState = MemoryState.empty(0);
      whenClosed.run();
    }
  }

  MemoryState state() {
    MemoryState seen = memoryState;
    if (closed) {
      throw new EngineException(
          Reason.CLOSED, "the memory engine of replica " + replica + " is closed");
    }
    return seen;
  }

  /**
   * The next state: the changed cells are in the map already, and the tree becomes visible when the
   * caller publishes the state.
   */
  private MemoryState merged(MemoryState before, SortedChanges sortedChanges, long appliedIndex) {
    Tree pairs = before.pairs().with(sortedChanges);
    long sequence = before.sequence() + 1;
    long bytes = before.bytes();
    long dropped = 0;
    for (int position = 0; position < sortedChanges.size(); position++) {
      Change change = sortedChanges.at(position);
      VersionedCell replaced =
          before.points().put(new HashedKey(change.key()), cell(change, sequence));
      bytes += sizeBytes(change);
      dropped += replaced == null ? 0 : sizeBytes(change.key(), replaced);
    }
    views.dropped(dropped);
    return new MemoryState(sequence, appliedIndex, bytes - dropped, pairs, before.points());
  }

  private static void forgetDeleted(MemoryState published, SortedChanges sortedChanges) {
    for (int position = 0; position < sortedChanges.size(); position++) {
      if (sortedChanges.at(position) instanceof Delete(byte[] key)) {
        published.points().remove(new HashedKey(key));
      }
    }
  }

  private static VersionedCell cell(Change change, long sequence) {
    return switch (change) {
      case Put(byte[] _, byte[] value) -> new Present(sequence, value);
      case Delete _ -> new Deleted(sequence);
    };
  }

  private static long sizeBytes(Change change) {
    return switch (change) {
      case Put(byte[] key, byte[] value) -> PAIR_OVERHEAD_BYTES + key.length + value.length;
      case Delete _ -> 0;
    };
  }

  private static long sizeBytes(byte[] key, VersionedCell versionedCell) {
    return switch (versionedCell) {
      case Present(long _, byte[] value) -> PAIR_OVERHEAD_BYTES + key.length + value.length;
      case Deleted _ -> 0;
    };
  }
}
