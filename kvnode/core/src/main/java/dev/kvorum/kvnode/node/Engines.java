package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.CachedEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.NewKeysEngine;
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
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions.Keeping;
import dev.kvorum.kvnode.system.ProcessLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The node's engine stores; each is opened with the first replica that uses it. */
final class Engines implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Engines.class.getName());

  /** Memory is divided among at least this many replicas, since more may come. */
  private static final int REPLICAS_EXPECTED = 8;

  private record Caches(CachedEngine rows, NewKeysEngine newKeys, GapSkippingEngine gaps) {}

  private final Map<Long, Caches> openReplicas = new ConcurrentHashMap<>();
  private final EngineMemory memory;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final ExecutorService maintenance;

  /** Below this free space the node refuses puts. */
  private final long lowBytes;

  private final long blockCacheBytes;
  private final long writeBufferBytes;
  private final NodeThreads nodeThreads;
  private final EngineStores stores;

  /** Each takes its part of the heap once, however often it is opened. */
  private final Map<EngineKind, EngineStores.Opener> openers = new EnumMap<>(EngineKind.class);

  private volatile boolean hasRocksDb;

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
    Path directory = data.resolve("shards");
    Directories.make(directory);
    stores =
        new EngineStores(
            directory,
            (kind, folder, damaged) ->
                openers.computeIfAbsent(kind, this::opener).open(kind, folder, damaged));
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
    Engine engine = stores.of(kind).open(replica);
    return switch (kind) {
      case MEMORY -> engine; // its gets are hash lookups already, and it keeps no deletions
      case ROCKSDB, LMDB, LEVELDB -> {
        var gaps = new GapSkippingEngine(engine, memory.gaps(this::replicasExpected));
        var newKeys = new NewKeysEngine(gaps, memory.keyFilters(), RowKind::isReadByKey);
        var rows =
            new CachedEngine(newKeys, memory.rows(this::replicasExpected), RowKind::isReadByKey);
        openReplicas.put(replica, new Caches(rows, newKeys, gaps));
        yield rows;
      }
    };
  }

  EngineStores stores() {
    return stores;
  }

  /** Lets idle replicas, too, follow the free memory and disk space. */
  void maintain() {
    for (Caches caches : openReplicas.values()) {
      caches.rows().trim();
      caches.newKeys().trim();
      caches.gaps().trim();
    }
    stores.maintain(
        store -> {
          try {
            store.maintain(lowBytes);
          } catch (EngineException e) {
            if (!e.isDamage()) {
              e.throwUnlessDiskFull();
            }
            LOG.log(System.Logger.Level.WARNING, String.valueOf(e.getMessage()));
          }
        });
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
    stores.drop(replica);
    openReplicas.remove(replica);
  }

  /** The number of replicas that share the memory for caches. */
  private int replicasExpected() {
    return Math.max(REPLICAS_EXPECTED, openReplicas.size());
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
    stores.close();
  }

  private EngineStores.Opener opener(EngineKind kind) {
    hasRocksDb |= kind == EngineKind.ROCKSDB;
    int tableFilesMax = ProcessLimits.OF_PROCESS.tableFilesMax();
    return switch (kind) {
      case MEMORY -> (_, _, _) -> new MemoryStore();
      case ROCKSDB ->
          (_, folder, damaged) ->
              RocksDbStore.open(
                  folder,
                  RocksDbOptions.DEFAULT
                      .withMemory(blockCacheBytes, writeBufferBytes)
                      .withOpenFiles(tableFilesMax),
                  damaged,
                  memory.joinedBatches());
      case LMDB -> buffered(new LmdbTables(this::dirtyPageBytes));
      case LEVELDB -> buffered(new LevelDbTables(memory.levelDb(), tableFilesMax));
    };
  }

  /**
   * The native memory of one LMDB replica. RocksDB may take all of it, so beside it LMDB gets
   * little.
   */
  private long dirtyPageBytes() {
    long bytes = hasRocksDb ? writeBufferBytes / 2 : blockCacheBytes + writeBufferBytes;
    return bytes / replicasExpected();
  }

  private EngineStores.Opener buffered(TableLibrary tableLibrary) {
    MemoryShare writeBuffers = memory.addBufferedStore();
    return (kind, folder, _) ->
        BufferedStore.open(
            folder,
            tableLibrary,
            writeBuffers,
            nodeThreads.factory(kind.name().toLowerCase(Locale.ROOT) + "-flush"));
  }
}
