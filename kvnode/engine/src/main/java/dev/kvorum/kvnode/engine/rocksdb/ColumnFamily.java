package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.Batch.Delete;
import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.disk.GarbageEstimate;
import dev.kvorum.kvnode.engine.disk.ReferenceCount;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/** The column family of one replica since its last restore: its pairs and their applied index. */
final class ColumnFamily {

  /** More garbage than the size divided by this is worth a moment of low disk space. */
  private static final int GARBAGE_DIVISOR = 8;

  private final ReplicaName name;
  private final SharedDatabase sharedDatabase;
  private final ColumnFamilyHandle handle;
  private final ReferenceCount referenceCount = new ReferenceCount(this::closeNow);
  private final FamilyCompaction compaction;
  private final FamilyGrowth growth;
  private final FillDetector fill = new FillDetector();
  private final GarbageEstimate garbage;
  private final LongAdder skippedVersions = new LongAdder();
  private volatile long appliedIndex;

  /**
   * Invariant: durable <= applied, and the state as of this index is in SSTables that the manifest
   * names.
   */
  private volatile long durableIndex;

  private boolean dropped;

  /** The damage that has kept it from being opened. Then it can only be discarded or released. */
  private final Optional<EngineException> damage;

  /**
   * Takes over the handle. The family must be new or just opened, so that all its content is
   * durable.
   */
  ColumnFamily(ReplicaName name, SharedDatabase sharedDatabase, ColumnFamilyHandle handle) {
    this.name = name;
    this.sharedDatabase = sharedDatabase;
    this.handle = handle;
    long bytes = 0;
    Optional<EngineException> found = Optional.empty();
    try {
      appliedIndex = storedIndex(sharedDatabase.reads()).orElse(0L);
      bytes = rawBytes();
    } catch (EngineException e) {
      e.throwUnlessDamage();
      found = Optional.of(e);
    }
    damage = found;
    durableIndex = appliedIndex;
    compaction = new FamilyCompaction(sharedDatabase, handle);
    growth = new FamilyGrowth(sharedDatabase, handle);
    garbage = new GarbageEstimate(bytes);
    sharedDatabase.acquire();
  }

  static ColumnFamily create(ReplicaName name, SharedDatabase sharedDatabase) {
    return new ColumnFamily(name, sharedDatabase, sharedDatabase.create(name));
  }

  ReplicaName name() {
    return name;
  }

  SharedDatabase database() {
    return sharedDatabase;
  }

  boolean tryAcquire() {
    return referenceCount.tryAcquire();
  }

  void release() {
    referenceCount.release();
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /** Cursors add to it, and a compaction resets it. */
  LongAdder skippedVersions() {
    return skippedVersions;
  }

  long durableIndex() {
    return durableIndex;
  }

  Optional<byte[]> get(ReadOptions options, byte[] storedKey) {
    fill.countGet();
    return lookUp(options, storedKey);
  }

  private Optional<byte[]> lookUp(ReadOptions options, byte[] storedKey) {
    try {
      return Optional.ofNullable(sharedDatabase.db().get(handle, options, storedKey));
    } catch (RocksDBException e) {
      throw failure("reading from", e);
    }
  }

  void notePausedCompactions() {
    compaction.notePaused();
  }

  void throwIfDamaged() {
    if (damage.isPresent()) {
      throw damage.get().again();
    }
  }

  /**
   * Whether it has an applied index. A family without one is empty or from an interrupted restore.
   */
  boolean isComplete() {
    return storedIndex(sharedDatabase.reads()).isPresent();
  }

  /** Whether it has pairs but no applied index: an interrupted restore leaves such a family. */
  boolean isUnfinished() {
    try (RocksIterator iterator = iterator(sharedDatabase.reads())) {
      iterator.seekToFirst();
      iterator.status();
      return iterator.isValid() && !isComplete();
    } catch (RocksDBException e) {
      throw failure("opening", e);
    }
  }

  /** The applied index in the state that these options read; empty if no batch was ever applied. */
  Optional<Long> storedIndex(ReadOptions options) {
    return get(options, StoredKey.APPLIED_INDEX).map(bytes -> ByteBuffer.wrap(bytes).getLong());
  }

  RocksIterator iterator(ReadOptions options) {
    return sharedDatabase.db().newIterator(handle, options);
  }

  /** Reuses an idle iterator if it can. */
  BoundedIterator iterator(Snapshot snapshot, KeyRange range) {
    fill.countScan();
    Optional<BoundedIterator> idle = sharedDatabase.idleIterators().take(this);
    if (idle.isPresent() && idle.get().tryReuse(snapshot, range)) {
      return idle.get();
    }
    idle.ifPresent(BoundedIterator::close);
    return new BoundedIterator(this, snapshot, range);
  }

  void apply(Batch batch) {
    GarbageEstimate.Sample sample =
        garbage.sample(batch, key -> lookUp(sharedDatabase.reads(), StoredKey.of(key)));
    try (WriteBatch writes = new WriteBatch()) {
      add(batch, writes);
      writes.put(
          handle,
          StoredKey.APPLIED_INDEX,
          ByteBuffer.allocate(Long.BYTES).putLong(batch.appliedIndex()).array());
      sharedDatabase.write(writes);
    } catch (RocksDBException e) {
      throw failure("applying index " + batch.appliedIndex() + " to", e);
    }
    appliedIndex = batch.appliedIndex();
    garbage.add(sample);
    growth.written(batch.changes().size(), sample.addedBytes());
    fill.written(batch.changes().size(), sample);
    if (batch.isCold()) {
      growth.writtenCold(sample.addedBytes());
    }
  }

  /** Does nothing if the family was dropped: a restore has replaced it by a durable one. */
  synchronized void flush() {
    if (dropped) {
      return;
    }
    long index = appliedIndex; // read first: the flush may miss later batches
    try {
      sharedDatabase.db().flush(sharedDatabase.flushes(), handle);
    } catch (RocksDBException e) {
      sharedDatabase.failure().note(e);
      throw failure("flushing", e);
    }
    durableIndex = index;
  }

  void compact(BooleanSupplier isCancelled) {
    long mark = garbage.mark();
    skippedVersions.reset();
    flush();
    try {
      if (compaction.run(isCancelled)) {
        sharedDatabase.idleIterators().closeAll();
        garbage.reclaimed(mark, rawBytes());
      }
    } catch (RocksDBException e) {
      throw failure("compacting", e);
    }
  }

  /**
   * @param roomBytes what a background compaction may take of the disk
   * @param keptFreeBytes the part of it that is only for a family with much garbage
   */
  void adaptCompactions(long roomBytes, long keptFreeBytes) {
    long size = sizeBytes();
    long live = size + keptFreeBytes <= roomBytes ? size : liveBytes();
    long needed = size - live > size / GARBAGE_DIVISOR ? live : live + keptFreeBytes;
    boolean wasFilling = fill.isFilling();
    fill.endRound();
    try {
      compaction.adaptTo(needed - roomBytes);
      compaction.unlessRunning(() -> growth.adaptTo(Math.min(size, pairBytes()), fill.isFilling()));
      if (wasFilling && !fill.isFilling() && needed <= roomBytes) {
        // The large memtable of a filling would slow the first reads, and displace those of others.
        compaction.unlessRunning(() -> sharedDatabase.beginFlushIfThereIsRoom(handle));
      }
    } catch (RocksDBException e) {
      throw failure("changing", e);
    }
  }

  /** Counts all present pairs as live. */
  void resetGarbage() {
    garbage.reclaimed(garbage.mark(), rawBytes());
  }

  long liveBytes() {
    long raw = Math.max(1, rawBytes());
    return (long) (sizeBytes() * (1 - (double) garbage.garbageBytes(raw) / raw));
  }

  long pairBytes() {
    return garbage.liveBytes();
  }

  /** The size of the indexes and filters that are not partitioned, as in the files of 0.2.0. */
  long unpartitionedBytes() {
    try {
      return sharedDatabase.db().getPropertiesOfAllTables(handle).values().stream()
          .filter(table -> table.getIndexPartitions() == 0)
          .mapToLong(table -> table.getIndexSize() + table.getFilterSize())
          .sum();
    } catch (RocksDBException e) {
      throw failure("measuring", e);
    }
  }

  /**
   * Drops the family and releases the caller's reference. RocksDB deletes the files after the last
   * user has released it.
   *
   * <p>Waits for a running flush, because RocksDB ends the flush of a dropped family with a status
   * that its Java API doesn't know.
   */
  synchronized void discard() {
    dropped = true;
    compaction.end();
    sharedDatabase.drop(this);
  }

  ColumnFamilyHandle handle() {
    return handle;
  }

  long sizeBytes() {
    try {
      return sharedDatabase.db().getLongProperty(handle, SharedDatabase.TABLE_BYTES)
          + sharedDatabase.db().getLongProperty(handle, SharedDatabase.MEMTABLE_BYTES);
    } catch (RocksDBException e) {
      throw failure("measuring", e);
    }
  }

  @Override
  public String toString() {
    return "replica " + name.replica() + " (" + name + ") in RocksDB in " + sharedDatabase.path();
  }

  /** The size of all entries without compression. */
  private long rawBytes() {
    try {
      long memtables = sharedDatabase.db().getLongProperty(handle, SharedDatabase.MEMTABLE_BYTES);
      return memtables
          + sharedDatabase.db().getPropertiesOfAllTables(handle).values().stream()
              .mapToLong(table -> table.getRawKeySize() + table.getRawValueSize())
              .sum();
    } catch (RocksDBException e) {
      throw failure("measuring", e);
    }
  }

  /** A memtable takes keys fastest in their order. The changes of one key keep theirs. */
  private void add(Batch batch, WriteBatch writes) throws RocksDBException {
    List<Change> sorted = new ArrayList<>(batch.changes());
    sorted.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
    for (Change change : sorted) {
      switch (change) {
        case Put(byte[] key, byte[] value) -> writes.put(handle, StoredKey.of(key), value);
        case Delete(byte[] key) -> writes.delete(handle, StoredKey.of(key));
      }
    }
  }

  private RuntimeException failure(String deed, RocksDBException e) {
    return RocksDbErrors.of(deed + " " + this, e);
  }

  private void closeNow() {
    sharedDatabase.idleIterators().closeAll();
    sharedDatabase.close(handle);
    sharedDatabase.release();
  }
}
