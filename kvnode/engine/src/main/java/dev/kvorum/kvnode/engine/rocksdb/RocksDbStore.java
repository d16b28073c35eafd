package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

/**
 * The RocksDB engines of a node: one database with one column family per replica. The families stay
 * open as long as the store.
 *
 * <p>Creating or dropping a family takes about 0.1 ms for each existing family, because RocksDB
 * rewrites its options file and reads it back (rocksdb#12888): 5 ms with 50 replicas, 40 ms with
 * 300. Opening the engine of an existing replica costs nothing.
 */
public final class RocksDbStore implements EngineStore {

  /**
   * A family with an applied index is newer than one without. The latter is empty, because a start
   * drops unfinished ones first.
   */
  private static final Comparator<ColumnFamily> NEWEST_LAST =
      Comparator.comparing(ColumnFamily::isComplete)
          .thenComparing(columnFamily -> columnFamily.name().generation());

  private final SharedDatabase sharedDatabase;
  private final Map<Long, ColumnFamily> families = new HashMap<>();
  private final Map<Long, CoalescingEngine> open = new HashMap<>();

  /**
   * The families of replicas that can't be opened, by replica. They stay until they are dropped.
   */
  private final Map<Long, List<Unreadable>> unreadable = new HashMap<>();

  private record Unreadable(ColumnFamily family, EngineException why) {}

  /** Replicas whose families were opened without compactions. */
  private final Set<Long> uncompacted = new HashSet<>();

  private final IndexMigration indexMigration;
  private final MemoryShare joinedBatches;
  private boolean closed;

  private RocksDbStore(SharedDatabase sharedDatabase, RocksDbOptions options, MemoryShare heap) {
    joinedBatches = heap.remainder();
    indexMigration = new IndexMigration(options.blockCacheBytes());
    this.sharedDatabase = sharedDatabase;
  }

  /**
   * Opens the database in this directory, or creates both, and removes what interrupted restores
   * have left. The parent of the directory must exist.
   */
  public static RocksDbStore open(Path directory, RocksDbOptions options) {
    return open(directory, options, Set.of(), MemoryShare.of(options.memtableBytes()));
  }

  /**
   * @param damaged replicas whose files are not compacted: a compaction that reads the damage would
   *     stop the writes of all families
   * @param heap for batches that are joined before they are written
   */
  public static RocksDbStore open(
      Path directory, RocksDbOptions options, Set<Long> damaged, MemoryShare heap) {
    make(directory);
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    Set<Long> paused = new HashSet<>(damaged);
    RocksDbStore store =
        new RocksDbStore(SharedDatabase.open(directory, options, paused, handles), options, heap);
    store.uncompacted.addAll(paused);
    try {
      for (ColumnFamilyHandle handle : handles.subList(1, handles.size())) {
        store.add(new ColumnFamily(nameOf(handle, directory), store.sharedDatabase, handle));
      }
      return store;
    } catch (Throwable e) {
      store.close();
      throw e;
    }
  }

  @Override
  public synchronized Engine open(long replica) {
    if (closed) {
      throw new EngineException(
          Reason.CLOSED, "RocksDB in " + sharedDatabase.path() + " is closed");
    }
    if (open.containsKey(replica)) {
      throw new IllegalStateException(
          "the RocksDB engine of replica " + replica + " is open already");
    }
    if (unreadable.containsKey(replica)) {
      throw unreadable.get(replica).getFirst().why().again();
    }
    ColumnFamily columnFamily =
        families.computeIfAbsent(
            replica, id -> ColumnFamily.create(new ReplicaName(id, 0), sharedDatabase));
    if (uncompacted.remove(replica)) {
      columnFamily.notePausedCompactions(); // maintenance resumes them
    }
    var engine =
        new CoalescingEngine(
            new BacklogEngine(new RocksDbEngine(this, columnFamily)), joinedBatches);
    open.put(replica, engine);
    return engine;
  }

  @Override
  public synchronized Set<Long> replicas() {
    Set<Long> all = new HashSet<>(families.keySet());
    all.addAll(unreadable.keySet());
    return all;
  }

  @Override
  public synchronized void drop(long replica) {
    if (open.containsKey(replica)) {
      throw new IllegalStateException(
          "close the RocksDB engine of replica " + replica + " before it is dropped");
    }
    ColumnFamily columnFamily = families.remove(replica);
    if (columnFamily != null) {
      columnFamily.discard();
    }
    unreadable.getOrDefault(replica, List.of()).forEach(each -> each.family().discard());
    unreadable.remove(replica);
  }

  @Override
  public void maintain(long keptFreeBytes) {
    sharedDatabase.idleIterators().closeAll();
    sharedDatabase.failure().check();
    if (sharedDatabase.failure().hasHappened()) {
      return;
    }
    var _ = sharedDatabase.dropDiscarded();
    long freeBytes = sharedDatabase.freeBytes();
    sharedDatabase.adaptDeletions(freeBytes);
    long roomBytes = freeBytes - FamilyCompaction.SPARE_BYTES;
    List<ColumnFamily> used;
    List<CoalescingEngine> engines;
    synchronized (this) {
      engines = List.copyOf(open.values());
      used =
          families.values().stream()
              .filter(family -> open.containsKey(family.name().replica()))
              .filter(ColumnFamily::tryAcquire)
              .toList();
    }
    try {
      engines.forEach(CoalescingEngine::writePending);
      used.forEach(family -> family.adaptCompactions(roomBytes, keptFreeBytes));
      indexMigration.advance(used, roomBytes - keptFreeBytes);
    } finally {
      used.forEach(ColumnFamily::release);
    }
  }

  @Override
  public synchronized Optional<Set<Long>> failure() {
    BackgroundFailure failure = sharedDatabase.failure();
    return closed || !failure.hasHappened()
        ? Optional.empty()
        : Optional.of(failure.damagedReplica().map(Set::of).orElseGet(this::replicas));
  }

  @Override
  public boolean isInUse() {
    return sharedDatabase.isInUse();
  }

  public RocksDbStats stats() {
    return sharedDatabase.stats();
  }

  /** Closes all open engines and flushes the memtables. Open views keep the files open. */
  @Override
  public synchronized void close() {
    List.copyOf(open.values()).forEach(Engine::close);
    if (closed) {
      return;
    }
    closed = true;
    indexMigration.close();
    sharedDatabase.failure().flushBeforeClose(families.values());
    sharedDatabase.releaseDiscarded();
    families.values().forEach(ColumnFamily::release);
    families.clear();
    unreadable.values().stream().flatMap(List::stream).forEach(each -> each.family().release());
    unreadable.clear();
    sharedDatabase.release();
  }

  /** Closes like a crash of the process: unflushed changes are lost. */
  void crash() {
    sharedDatabase.forgetMemtablesAtClose();
    close();
  }

  /**
   * Registers the new family of a replica. The caller takes over the store's reference to the old
   * one.
   */
  synchronized void replace(ColumnFamily restored) {
    families.put(restored.name().replica(), restored);
  }

  synchronized void closed(long replica) {
    open.remove(replica);
  }

  /** A family that can't be read costs only its own replica. */
  private void add(ColumnFamily found) {
    try {
      found.throwIfDamaged();
      keepNewest(found);
    } catch (EngineException e) {
      unreadable
          .computeIfAbsent(found.name().replica(), _ -> new ArrayList<>())
          .add(new Unreadable(found, e));
      e.throwUnlessDamage();
    }
  }

  /**
   * Keeps the newest family of each replica. There are two if a crash has interrupted a restore
   * before it dropped the old one.
   */
  private void keepNewest(ColumnFamily found) {
    if (found.isUnfinished()) {
      OpeningChecks.keepTablesOfUnfinished(found);
      found.discard();
      return;
    }
    ColumnFamily other = families.get(found.name().replica());
    if (other == null) {
      families.put(found.name().replica(), found);
    } else if (NEWEST_LAST.compare(other, found) < 0) {
      families.put(found.name().replica(), found);
      other.discard();
    } else {
      found.discard();
    }
  }

  private static void make(Path directory) {
    try {
      Directories.make(directory);
    } catch (IOException e) {
      throw new EngineException(
          Reason.FAILED, "RocksDB's directory " + directory + " can't be made: " + e, e);
    }
  }

  private static ReplicaName nameOf(ColumnFamilyHandle handle, Path directory) {
    try {
      byte[] name = handle.getName();
      return ReplicaName.parse(name)
          .orElseThrow(
              () ->
                  new EngineException(
                      Reason.FAILED,
                      "RocksDB in "
                          + directory
                          + " holds a column family that this version doesn't know: "
                          + new String(name, StandardCharsets.UTF_8)));
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("opening RocksDB in " + directory, e);
    }
  }
}
