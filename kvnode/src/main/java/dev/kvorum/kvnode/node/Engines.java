package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.CachedEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.buffered.BufferedStore;
import dev.kvorum.kvnode.engine.buffered.TableLibrary;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.leveldb.LevelDbTables;
import dev.kvorum.kvnode.engine.lmdb.LmdbTables;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.engine.rocksdb.RocksDbOptions;
import dev.kvorum.kvnode.engine.rocksdb.RocksDbStore;
import dev.kvorum.kvnode.heap.HeapBudget;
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

/** The node's engine stores; each is opened with the first replica that uses it. */
final class Engines implements AutoCloseable {

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** For all replicas together, on the heap. */
  private static final long ROW_CACHE_BYTES = 16 << 20;

  /** LevelDB's own memtables and blocks get the heap divided by this. */
  private static final int LEVELDB_SHARE = 8;

  /** Memory is divided among at least this many replicas, since more may come. */
  private static final int REPLICAS_EXPECTED = 8;

  private final Set<Long> openReplicas = ConcurrentHashMap.newKeySet();
  private final Path directory;
  private final long blockCacheBytes;
  private final long writeBufferBytes;
  private final NodeThreads nodeThreads;
  private final Map<EngineKind, EngineStore> stores = new EnumMap<>(EngineKind.class);

  Engines(NodeConfig config, HeapBudget heap, NodeThreads nodeThreads) throws IOException {
    this(config.data(), config.blockCacheBytes(), config.writeBufferBytes(), nodeThreads);
  }

  Engines(Path data, long blockCacheBytes, long writeBufferBytes, NodeThreads nodeThreads)
      throws IOException {
    directory = data.resolve("shards");
    // The log drops entries that an engine has made durable, so a power cut must not remove the
    // engine's directory.
    Directories.make(directory);
    this.blockCacheBytes = blockCacheBytes;
    this.writeBufferBytes = writeBufferBytes;
    this.nodeThreads = nodeThreads;
  }

  synchronized Engine open(EngineKind kind, long replica) {
    openReplicas.add(replica);
    Engine engine = stores.computeIfAbsent(kind, this::store).open(replica);
    return switch (kind) {
      case MEMORY -> engine; // its gets are hash lookups already
      case ROCKSDB, LMDB, LEVELDB ->
          new CachedEngine(
              engine, () -> ROW_CACHE_BYTES / replicasExpected(), EngineKeys::isReadByKey);
    };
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

  /**
   * The number of replicas that share the memory for caches. When a replica's share shrinks, its
   * cache does so at the next write.
   */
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
    stores.values().forEach(EngineStore::close);
  }

  private EngineStore store(EngineKind kind) {
    return switch (kind) {
      case MEMORY -> new MemoryStore();
      case ROCKSDB ->
          RocksDbStore.open(
              directoryOf(kind),
              RocksDbOptions.DEFAULT.withMemory(blockCacheBytes, writeBufferBytes));
      case LMDB -> buffered(kind, new LmdbTables());
      case LEVELDB ->
          buffered(kind, LevelDbTables.within(HEAP_BYTES / LEVELDB_SHARE, this::replicasExpected));
    };
  }

  /** These engines' write buffers are on the heap, and may take a quarter of it at most. */
  private EngineStore buffered(EngineKind kind, TableLibrary tableLibrary) {
    long bytesMax = Math.min(writeBufferBytes, HEAP_BYTES / 4);
    return BufferedStore.open(
        directoryOf(kind),
        tableLibrary,
        bytesMax,
        nodeThreads.factory(kind.name().toLowerCase(Locale.ROOT) + "-flush"));
  }
}
