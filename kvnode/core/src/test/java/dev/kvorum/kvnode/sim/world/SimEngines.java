package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.CachedEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.NewKeysEngine;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.gaps.GapSkippingEngine;
import dev.kvorum.kvnode.node.EngineStores;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.sim.Scenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The real engines of one node, in memory or in a temporary directory. They can crash without a
 * flush.
 */
public final class SimEngines {

  private static final Path MEMORY = Path.of("/dev/shm");

  /** Containers often have 64 MiB there, which a few RocksDBs fill. */
  private static final long MEMORY_BYTES_MIN = 512 << 20;

  /** Room for about ten rows, so that the cache often drops some. */
  private static final long CACHE_BYTES = 2_000;

  private final EngineKind kind;
  private final boolean hasGarbage;
  private final Set<Long> withoutRoom = new HashSet<>();
  private final SimEngine.ReadDelays delays;
  private Optional<Path> directory = Optional.empty();
  private final EngineDamage damage = new EngineDamage();
  private Optional<EngineStores> stores = Optional.empty();
  private final List<SimEngine> engines = new ArrayList<>();

  SimEngines(Scenario scenario, SimEngine.ReadDelays delays) {
    kind = scenario.shape().engine();
    hasGarbage = !scenario.isDirected();
    this.delays = delays;
  }

  /** Replicas whose engines find the disk full when they are opened. */
  public Set<Long> withoutRoom() {
    return withoutRoom;
  }

  Engine open(EngineKind of, long replica) {
    if (withoutRoom.contains(replica)) {
      throw new EngineException(EngineException.Reason.DISK_FULL, "no space");
    }
    Engine real = stores().of(of).open(replica);
    var engine =
        new SimEngine(
            switch (of) { // caches as in production, but small
              case MEMORY -> real;
              case ROCKSDB -> cached(real);
              case LMDB, LEVELDB -> cached(new FullEngine(real));
            },
            delays,
            replica,
            damage,
            of != EngineKind.MEMORY);
    engines.add(engine);
    return hasGarbage && of != EngineKind.MEMORY ? new EngineWithGarbage(engine) : engine;
  }

  private static Engine cached(Engine engine) {
    var gaps = new GapSkippingEngine(engine, MemoryShare.of(CACHE_BYTES));
    var newKeys =
        new NewKeysEngine(gaps, MemoryShare.of(CACHE_BYTES).remainder(), RowKind::isReadByKey);
    return new CachedEngine(newKeys, CACHE_BYTES);
  }

  public EngineDamage damage() {
    return damage;
  }

  /** The replicas with an engine in any open store. */
  Set<Long> replicas() {
    return stores().opened().values().stream()
        .flatMap(store -> store.replicas().stream())
        .collect(Collectors.toSet());
  }

  /** The size of the real files, which the simulated disk doesn't count. */
  public long fileBytes() {
    return fileSizes().getSum();
  }

  public long fileCount() {
    return fileSizes().getCount();
  }

  private LongSummaryStatistics fileSizes() {
    try (Stream<Path> files = Files.walk(directory.orElseThrow())) {
      return files.mapToLong(file -> file.toFile().length()).summaryStatistics();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void crash() {
    engines.forEach(SimEngine::closeViews);
    engines.clear();
    stores
        .map(EngineStores::opened)
        .orElse(Map.of())
        .forEach((of, store) -> EngineUnderTest.of(of).crash(((SimStore) store).real()));
    stores = Optional.empty();
    damage.storeClosed();
  }

  /** Deletes all files; nothing is open. */
  public void wipe() {
    directory.ifPresent(SimEngines::delete);
    damage.clear();
    directory = Optional.empty();
  }

  EngineFiles copyFiles() {
    return directory.map(EngineFiles::copyOf).orElse(EngineFiles.NONE);
  }

  /** Replaces all files; nothing is open. */
  void restore(EngineFiles files) {
    wipe();
    directory = Optional.of(temporary());
    files.writeTo(directory.get());
  }

  public EngineStores stores() {
    if (directory.isEmpty()) {
      directory = Optional.of(temporary());
    }
    if (stores.isEmpty()) {
      stores =
          Optional.of(
              new EngineStores(
                  directory.get(),
                  (of, folder, _) ->
                      new SimStore(
                          EngineUnderTest.of(of).open(folder), damage, of != EngineKind.MEMORY)));
    }
    return stores.get();
  }

  public EngineKind kind() {
    return kind;
  }

  /** In memory if possible: the simulation decides what a crash loses, not a real disk. */
  private static Path temporary() {
    try {
      return hasMemory()
          ? Files.createTempDirectory(MEMORY, "kvorum-sim-")
          : Files.createTempDirectory("kvorum-sim-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean hasMemory() throws IOException {
    return Files.isWritable(MEMORY)
        && Files.getFileStore(MEMORY).getUsableSpace() >= MEMORY_BYTES_MIN;
  }

  private static void delete(Path directory) {
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
