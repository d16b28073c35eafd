package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.View;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Joins batches on the heap, and writes them as one batch in the order of the keys. A memtable
 * takes sorted keys much faster, a key that changes often is written once, and most {@linkplain
 * Batch#putTemporary temporary keys} never reach RocksDB. A crash leaves the state of some applied
 * index. A view has the joined batches written first.
 */
final class CoalescingEngine extends DelegatingEngine {
  /** RocksDB takes so much within a few milliseconds. */
  private static final StepSize BYTES_MAX = new StepSize("bytes of joined batches", 512 << 10, 256);

  private static final int CHANGE_OVERHEAD_BYTES = 128;

  /**
   * @param isNew whether RocksDB certainly lacks the key
   */
  private record Pending(Batch.Change change, boolean isNew) {}

  private final BacklogEngine below;
  private final MemoryShare memory;

  /** Gets take only this lock, so that they don't wait while RocksDB takes the joined batches. */
  private final Object lookups = new Object();

  /** A change needs both this object's monitor and {@link #lookups}; a read needs one of them. */
  private Map<HashedKey, Pending> pending = new HashMap<>();

  /** The size of {@link #pending}, guarded in the same way. */
  private long bytes;

  private volatile long pendingIndex;
  private volatile boolean hasPending;

  /**
   * @param memory its limit is what all engines together may still take
   */
  CoalescingEngine(BacklogEngine below, MemoryShare memory) {
    super(below);
    this.below = below;
    this.memory = memory;
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    if (hasPending) {
      synchronized (lookups) {
        Pending found = pending.get(new HashedKey(key));
        if (found != null) {
          return found.change() instanceof Batch.Put put
              ? Optional.of(put.value())
              : Optional.empty();
        }
      }
    }
    return super.get(key);
  }

  @Override
  public View view() {
    writePending();
    return super.view();
  }

  @Override
  public void apply(Batch batch) {
    if (!tryJoin(batch)) {
      writePending();
      super.apply(batch);
    }
  }

  private synchronized boolean tryJoin(Batch batch) {
    long added = 0;
    for (Batch.Change change : batch.changes()) {
      added += bytesOf(change);
    }
    if (batch.isCold()
        || batch.appliedIndex() < appliedIndex()
        || added > Math.min(BYTES_MAX.get() - bytes, memory.limitBytes())) {
      return false;
    }
    long before = bytes;
    synchronized (lookups) {
      for (int i = 0; i < batch.changes().size(); i++) {
        add(batch.changes().get(i), batch.isTemporary(i));
      }
      pendingIndex = batch.appliedIndex();
      hasPending = true;
    }
    memory.add(bytes - before);
    return true;
  }

  private void add(Batch.Change change, boolean isTemporary) {
    pending.compute(
        new HashedKey(change.key()),
        (_, earlier) -> {
          bytes -= earlier == null ? 0 : bytesOf(earlier.change());
          boolean isNew = earlier == null ? isTemporary : earlier.isNew();
          if (isNew && change instanceof Batch.Delete) {
            return null;
          }
          bytes += bytesOf(change);
          return new Pending(change, isNew);
        });
  }

  private static long bytesOf(Batch.Change change) {
    return CHANGE_OVERHEAD_BYTES
        + 2L * change.key().length
        + (change instanceof Batch.Put put ? put.value().length : 0);
  }

  /** Any thread. */
  void writePending() {
    if (!hasPending) {
      return;
    }
    synchronized (this) {
      if (hasPending) {
        var batch = new Batch(pendingIndex);
        pending.values().forEach(each -> batch.add(each.change()));
        below.applyOrHold(batch);
        memory.add(-bytes);
        synchronized (lookups) {
          pending = new HashMap<>();
          bytes = 0;
        }
        hasPending = false;
      }
    }
  }

  @Override
  public long appliedIndex() {
    return hasPending ? pendingIndex : super.appliedIndex();
  }

  @Override
  public long sizeBytes() {
    long written = super.sizeBytes();
    synchronized (lookups) {
      return written + bytes;
    }
  }

  /** Deletions count only when RocksDB has them, and a few of them may free much space. */
  @Override
  public long liveBytes() {
    writePending();
    return super.liveBytes();
  }

  @Override
  public void flush() {
    writePending();
    super.flush();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    writePending();
    super.compact(isCancelled);
  }

  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    writePending();
    super.restore(pairs, appliedIndex);
  }

  @Override
  public void close() {
    writePending();
    super.close();
  }
}
