package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.disk.ReferenceCount;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The node's RocksDB instance with the options that its column families share. The last user that
 * releases it closes it.
 */
final class SharedDatabase {

  /** Adding up the memtables of all families costs too much for each write. */
  private static final long MEASURE_AFTER_BYTES = 512 << 10;

  /** Idle iterators are closed after so many written bytes, since they keep flushed memtables. */
  private static final long CLOSE_IDLE_AFTER_BYTES = 512 << 10;

  static final String TABLE_BYTES = "rocksdb.total-sst-files-size";
  static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";

  private final Path path;
  private final RocksDbTuning rocksDbTuning;
  private final RocksDB db;
  private final BackgroundFailure failure;
  private final FamilyHandles handles;
  private final ReadOptions reads = new ReadOptions();
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
  private final FlushOptions flushes = new FlushOptions().setWaitForFlush(true);
  private final ReferenceCount referenceCount = new ReferenceCount(this::closeNow);
  private final AtomicLong unmeasuredBytes = new AtomicLong();
  private final IdleIterators idleIterators = new IdleIterators();
  private final AtomicLong writtenBytes = new AtomicLong();

  /** Families that are not dropped yet because the disk was full. Guarded by this object. */
  private final Deque<ColumnFamily> discarded = new ArrayDeque<>();

  private SharedDatabase(Path path, RocksDbTuning rocksDbTuning, RocksDB db) {
    this.path = path;
    this.rocksDbTuning = rocksDbTuning;
    this.db = db;
    failure = new BackgroundFailure(db, path);
    handles = new FamilyHandles(db);
  }

  /**
   * Opens the database and adds the handles of all its families to {@code handles}, the default
   * family first.
   *
   * @param paused replicas that begin without background compactions. This method adds those whose
   *     compaction would not fit on the disk, since RocksDB begins due compactions while it opens
   */
  static SharedDatabase open(
      Path path, RocksDbOptions options, Set<Long> paused, List<ColumnFamilyHandle> handles) {
    RocksDbLibrary.load();
    OpeningChecks.checkManifest(path);
    TableFiles.deleteUnfinished(path);
    DisabledLog.deleteFiles(path);
    RocksDbTuning rocksDbTuning = new RocksDbTuning(options);
    try {
      List<byte[]> names = names(path, rocksDbTuning);
      List<LiveFileMetaData> tables =
          OpeningChecks.keepUnlistedTables(
              path, rocksDbTuning.dbOptions(), families(names, rocksDbTuning, paused));
      paused.addAll(FamilyCompaction.replicasWithoutRoom(tables, path.toFile().getUsableSpace()));
      List<ColumnFamilyDescriptor> families = families(names, rocksDbTuning, paused);
      return new SharedDatabase(
          path,
          rocksDbTuning,
          RocksDB.open(rocksDbTuning.dbOptions(), path.toString(), families, handles));
    } catch (RocksDBException e) {
      rocksDbTuning.close();
      throw RocksDbErrors.of("opening RocksDB in " + path, e);
    } catch (RuntimeException e) {
      rocksDbTuning.close();
      throw e;
    }
  }

  Path path() {
    return path;
  }

  RocksDB db() {
    return db;
  }

  RocksDbOptions options() {
    return rocksDbTuning.options();
  }

  DBOptions dbOptions() {
    return rocksDbTuning.dbOptions();
  }

  /** For a writer of table files; the caller closes them. */
  Options tableOptions() {
    return new Options(rocksDbTuning.dbOptions(), rocksDbTuning.familyOptions());
  }

  BackgroundFailure failure() {
    return failure;
  }

  IdleIterators idleIterators() {
    return idleIterators;
  }

  boolean isInUse() {
    return referenceCount.isUsed();
  }

  /** Options that read the newest state. */
  ReadOptions reads() {
    return reads;
  }

  void write(WriteBatch batch) throws RocksDBException {
    try {
      db.write(writes, batch);
    } catch (RocksDBException e) {
      failure.note(e);
      throw e;
    }
    long bytes = batch.getDataSize();
    unmeasuredBytes.addAndGet(bytes);
    if (writtenBytes.addAndGet(bytes) >= CLOSE_IDLE_AFTER_BYTES) {
      writtenBytes.set(0);
      idleIterators.closeAll();
    }
  }

  long freeBytes() {
    return path.toFile().getUsableSpace();
  }

  void adaptDeletions(long freeBytes) {
    rocksDbTuning.adaptDeletions(trashBytes(), freeBytes);
  }

  /**
   * The size of the files that wait for their deletion. RocksDB's own count lacks ingested tables.
   */
  long trashBytes() {
    return Stream.ofNullable(path.toFile().listFiles((_, name) -> name.endsWith(".trash")))
        .flatMap(Stream::of)
        .mapToLong(File::length)
        .sum();
  }

  FlushOptions flushes() {
    return flushes;
  }

  /**
   * Begins a flush that only saves time, and doesn't wait for it. While earlier flushes lag, as on
   * a stalled disk, it does nothing: one more full memtable could stop the writes of all families.
   */
  void beginFlushIfThereIsRoom(ColumnFamilyHandle handle) throws RocksDBException {
    if (!hasRoom()) {
      return;
    }
    try (var options = new FlushOptions()) {
      db.flush(options.setWaitForFlush(false).setAllowWriteStall(true), handle);
    } catch (RocksDBException e) {
      // RocksDB answers so if another thread has stopped the writes since the check above.
      if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.TryAgain) {
        throw e;
      }
    }
  }

  /** Adds a reference. The caller must already know that the database is open. */
  void acquire() {
    if (!referenceCount.tryAcquire()) {
      throw new IllegalStateException("RocksDB in " + path + " is closed");
    }
  }

  void release() {
    referenceCount.release();
  }

  synchronized ColumnFamilyHandle create(ReplicaName name) {
    try {
      // A family exists even if its options file didn't fit, and then we would lack its handle.
      if (!dropDiscarded() || freeBytes() < FamilyCompaction.SPARE_BYTES) {
        throw RocksDbErrors.noRoom();
      }
      return handles.create(
          new ColumnFamilyDescriptor(name.bytes(), rocksDbTuning.familyOptions()));
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("creating " + name + " in RocksDB in " + path, e);
    }
  }

  void close(ColumnFamilyHandle handle) {
    handles.close(handle);
  }

  /** Drops and releases a family, now or when the disk has room. */
  synchronized void drop(ColumnFamily family) {
    discarded.add(family);
    var _ = dropDiscarded();
  }

  /** Returns false if the disk is still too full. */
  synchronized boolean dropDiscarded() {
    while (!discarded.isEmpty()) {
      try {
        db.dropColumnFamily(discarded.element().handle());
      } catch (RocksDBException e) {
        EngineException failure = RocksDbErrors.of("dropping " + discarded.element(), e);
        if (failure.isDiskFull()) {
          return false;
        }
        if (!String.valueOf(e.getMessage()).contains("already dropped")) {
          discarded.remove().release();
          throw failure;
        }
      }
      discarded.remove().release();
    }
    return true;
  }

  /** Leaves the families that could not be dropped to the next start. */
  synchronized void releaseDiscarded() {
    discarded.forEach(ColumnFamily::release);
    discarded.clear();
  }

  /**
   * Whether RocksDB accepts a write without waiting for a flush or compaction. The answer is no as
   * soon as it delays writes, because the next write may fill the last memtable and then block.
   */
  boolean hasRoom() {
    failure.throwIfHappened();
    try {
      return db.getLongProperty("rocksdb.actual-delayed-write-rate") == 0
          && db.getLongProperty("rocksdb.is-write-stopped") == 0
          && hasMemory();
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("asking RocksDB in " + path + " whether it takes writes", e);
    }
  }

  RocksDbStats stats() {
    return new RocksDbStats(
        rocksDbTuning.cache().getUsage(),
        sumOfFamilies(MEMTABLE_BYTES),
        sumOfFamilies(TABLE_BYTES));
  }

  private long sumOfFamilies(String property) {
    try {
      return db.getAggregatedLongProperty(property);
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("asking RocksDB in " + path + " for its sizes", e);
    }
  }

  /** Makes {@link #release} lose the memtables, like a crash. */
  void forgetMemtablesAtClose() {
    try {
      db.setDBOptions(MutableDBOptions.builder().setAvoidFlushDuringShutdown(true).build());
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("changing RocksDB in " + path, e);
    }
  }

  /** Only a write starts a flush, so there is always memory while no memtable waits for one. */
  private boolean hasMemory() {
    if (unmeasuredBytes.get() < MEASURE_AFTER_BYTES) {
      return true;
    }
    if (sumOfFamilies(MEMTABLE_BYTES) > rocksDbTuning.memtableBytesMax()
        && sumOfFamilies("rocksdb.num-immutable-mem-table") > 0) {
      return false;
    }
    unmeasuredBytes.set(0);
    return true;
  }

  private static List<ColumnFamilyDescriptor> families(
      List<byte[]> names, RocksDbTuning tuning, Set<Long> paused) {
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    for (byte[] name : names) {
      boolean isPaused =
          ReplicaName.parse(name).filter(found -> paused.contains(found.replica())).isPresent();
      families.add(
          new ColumnFamilyDescriptor(
              name, isPaused ? tuning.pausedFamilyOptions() : tuning.familyOptions()));
    }
    return families;
  }

  private static List<byte[]> names(Path path, RocksDbTuning rocksDbTuning)
      throws RocksDBException {
    List<byte[]> names = RocksDB.listColumnFamilies(rocksDbTuning.listOptions(), path.toString());
    return names.isEmpty() ? List.of(RocksDB.DEFAULT_COLUMN_FAMILY) : names;
  }

  private void closeNow() {
    db.close();
    flushes.close();
    writes.close();
    reads.close();
    rocksDbTuning.close();
  }
}
