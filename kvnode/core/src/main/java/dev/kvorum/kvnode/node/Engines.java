package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.CachedEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.buffered.BufferedStore;
import dev.kvorum.kvnode.engine.buffered.TableLibrary;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.gaps.GapSkippingEngine;
import dev.kvorum.kvnode.engine.leveldb.LevelDbTables;
import dev.kvorum.kvnode.engine.lmdb.LmdbTables;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.engine.rocksdb.RocksDbOptions;
import dev.kvorum.kvnode.engine.rocksdb.RocksDbStore;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.shard.machine.EngineKeys;
import dev.kvorum.kvnode.shard.replica.ReplicaOptions.Keeping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The node's engine stores; each is opened with the first replica that uses it. */
final class Engines implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Engines.class.getName());

  /** Memory is divided among at least this many replicas, since more may come. */
  private static final int REPLICAS_EXPECTED = 8;

  private record Caches(CachedEngine rows, GapSkippingEngine gaps) {}

  private final Map<Long, Caches> openReplicas = new ConcurrentHashMap<>();
  private final EngineMemory memory;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final ExecutorService maintenance;
  private final Path directory;

  /** Below this free space the node refuses puts. */
  private final long lowBytes;

  private final long blockCacheBytes;
  private final long writeBufferBytes;
  private final NodeThreads nodeThreads;
  private final Map<EngineKind, EngineStore> stores = new ConcurrentSkipListMap<>();

  /** Each takes its part of the heap once, however often a full disk makes it fail. */
  private final Map<EngineKind, Supplier<EngineStore>> openers = new EnumMap<>(EngineKind.class);

  Engines(NodeConfig config, HeapBudget heap, NodeThreads nodeThreads) throws IOException {
    this(config.data(), config.blockCacheBytes(), config.writeBufferBytes(), heap, nodeThreads);
  }

  Engines(Path data, long blockCacheBytes, long writeBufferBytes, NodeThreads nodeThreads)
      throws IOException {
    this(data, blockCacheBytes, writeBufferBytes, HeapBudget.ofThisJvm(), nodeThreads);
  }

  Engines(
      Path data,
      long blockCacheBytes,
      long writeBufferBytes,
      HeapBudget heap,
      NodeThreads nodeThreads)
      throws IOException {
    directory = data.resolve("shards");
    // The log drops entries that an engine has made durable, so a power cut must not remove the
    // engine's directory.
    Directories.make(directory);
    lowBytes =
        DiskSpaceLimits.of(WalOptions.ofVolume(Files.getFileStore(directory).getTotalSpace()))
            .lowBytes();
    this.blockCacheBytes = blockCacheBytes;
    this.writeBufferBytes = writeBufferBytes;
    this.nodeThreads = nodeThreads;
    memory = new EngineMemory(heap, writeBufferBytes);
    maintenance = Executors.newSingleThreadExecutor(nodeThreads.factory("engines"));
    maintenance.execute(this::maintainUntilClosed);
  }

  synchronized Engine open(EngineKind kind, long replica) {
    Engine engine = stores.computeIfAbsent(kind, this::store).open(replica);
    return switch (kind) {
      case MEMORY -> engine; // its gets are hash lookups already, and it keeps no deletions
      case ROCKSDB, LMDB, LEVELDB -> {
        var gaps = new GapSkippingEngine(engine, memory.gaps(this::replicasExpected));
        var rows =
            new CachedEngine(gaps, memory.rows(this::replicasExpected), EngineKeys::isReadByKey);
        openReplicas.put(replica, new Caches(rows, gaps));
        yield rows;
      }
    };
  }

  /** Lets idle replicas, too, follow the free memory and disk space. */
  void maintain() {
    for (Caches caches : openReplicas.values()) {
      caches.rows().trim();
      caches.gaps().trim();
    }
    for (EngineStore store : stores.values()) {
      try {
        store.maintain(lowBytes);
      } catch (EngineException e) {
        e.throwUnlessDiskFull();
        LOG.log(System.Logger.Level.WARNING, String.valueOf(e.getMessage()));
      }
    }
  }

  private void maintainUntilClosed() {
    try {
      while (!closing.await(1, TimeUnit.SECONDS)) {
        maintain();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts this thread", e);
    }
  }

  /** Deletes a replica's engine, if there is one. It must be closed. */
  synchronized void drop(long replica) {
    stores.values().forEach(store -> store.drop(replica));
    openReplicas.remove(replica);
  }

  /**
   * Deletes engines that an earlier run of the node has left, of replicas that it no longer has.
   */
  synchronized void dropAllExcept(Set<Long> replicas) {
    for (EngineKind kind : EngineKind.values()) {
      if (Files.isDirectory(directoryOf(kind))) {
        EngineStore store = stores.computeIfAbsent(kind, this::store);
        store.replicas().stream()
            .filter(replica -> !replicas.contains(replica))
            .toList()
            .forEach(store::drop);
      }
    }
  }

  /** The number of replicas that share the memory for caches. */
  private int replicasExpected() {
    return Math.max(REPLICAS_EXPECTED, openReplicas.size());
  }

  private Path directoryOf(EngineKind kind) {
    return directory.resolve(kind.name().toLowerCase(Locale.ROOT));
  }

  static Keeping keeping(EngineKind kind) {
    return switch (kind) {
      case MEMORY -> Keeping.IN_SNAPSHOTS;
      case ROCKSDB, LMDB, LEVELDB -> Keeping.IN_ENGINE;
    };
  }

  @Override
  public void close() {
    closing.countDown();
    maintenance.close();
    stores.values().forEach(EngineStore::close);
  }

  private EngineStore store(EngineKind kind) {
    return openers.computeIfAbsent(kind, this::opener).get();
  }

  private Supplier<EngineStore> opener(EngineKind kind) {
    return switch (kind) {
      case MEMORY -> MemoryStore::new;
      case ROCKSDB ->
          () ->
              RocksDbStore.open(
                  directoryOf(kind),
                  RocksDbOptions.DEFAULT.withMemory(blockCacheBytes, writeBufferBytes));
      case LMDB -> buffered(kind, new LmdbTables(this::dirtyPageBytes));
      case LEVELDB -> buffered(kind, new LevelDbTables(memory.levelDb()));
    };
  }

  /**
   * The native memory of one LMDB replica. RocksDB may take all of it, so beside it LMDB gets
   * little.
   */
  private long dirtyPageBytes() {
    long bytes =
        stores.containsKey(EngineKind.ROCKSDB)
            ? writeBufferBytes / 2
            : blockCacheBytes + writeBufferBytes;
    return bytes / replicasExpected();
  }

  private Supplier<EngineStore> buffered(EngineKind kind, TableLibrary tableLibrary) {
    MemoryShare writeBuffers = memory.addBufferedStore();
    return () ->
        BufferedStore.open(
            directoryOf(kind),
            tableLibrary,
            writeBuffers,
            nodeThreads.factory(kind.name().toLowerCase(Locale.ROOT) + "-flush"));
  }
}
