package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.CachedEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.gaps.GapSkippingEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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
  private final Set<Long> withoutRoom = new HashSet<>();
  private final SimEngine.ReadDelays delays;
  private Optional<Path> directory = Optional.empty();
  private final Map<EngineKind, EngineStore> stores = new EnumMap<>(EngineKind.class);
  private final List<SimEngine> engines = new ArrayList<>();

  SimEngines(EngineKind kind, SimEngine.ReadDelays delays) {
    this.kind = kind;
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
    Engine real = stores.computeIfAbsent(of, this::store).open(replica);
    var engine =
        new SimEngine(
            switch (of) { // caches as in production, but small
              case MEMORY -> real;
              case ROCKSDB -> cached(real);
              case LMDB, LEVELDB -> cached(new FullEngine(real));
            },
            delays);
    engines.add(engine);
    return engine;
  }

  private static Engine cached(Engine engine) {
    return new CachedEngine(
        new GapSkippingEngine(engine, new MemoryShare(() -> CACHE_BYTES, _ -> {})), CACHE_BYTES);
  }

  void drop(long replica) {
    stores.values().forEach(store -> store.drop(replica));
  }

  public void dropAllExcept(Set<Long> replicas) {
    for (EngineKind of : EngineKind.values()) {
      if (directory.isPresent() && Files.isDirectory(directoryOf(of))) {
        EngineStore store = stores.computeIfAbsent(of, this::store);
        store.replicas().stream()
            .filter(replica -> !replicas.contains(replica))
            .toList()
            .forEach(store::drop);
      }
    }
  }

  /** The replicas with an engine in any open store. */
  Set<Long> replicas() {
    return stores.values().stream()
        .flatMap(store -> store.replicas().stream())
        .collect(Collectors.toSet());
  }

  /** The size of the real files, which the simulated disk doesn't count. */
  public long fileBytes() {
    try (Stream<Path> files = Files.walk(directory.orElseThrow())) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void crash() {
    engines.forEach(SimEngine::closeViews);
    engines.clear();
    stores.forEach((of, store) -> EngineUnderTest.of(of).crash(store));
    stores.clear();
  }

  /** Deletes all files; nothing is open. */
  public void wipe() {
    directory.ifPresent(SimEngines::delete);
    directory = Optional.empty();
  }

  private EngineStore store(EngineKind of) {
    if (directory.isEmpty()) {
      directory = Optional.of(temporary());
    }
    return EngineUnderTest.of(of).open(directoryOf(of));
  }

  private Path directoryOf(EngineKind of) {
    return directory.orElseThrow().resolve(of.name().toLowerCase(Locale.ROOT));
  }

  EngineKind kind() {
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
