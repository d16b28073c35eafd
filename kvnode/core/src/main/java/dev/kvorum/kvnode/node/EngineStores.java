package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.KeptFiles;
import dev.kvorum.kvnode.shard.hosting.StorageRepair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The stores of a node, one for each kind of engine, in folders of that name. A store is opened
 * when it is first needed, and again after it has failed. Thread-safe.
 */
public final class EngineStores implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(EngineStores.class.getName());

  /** Opens a store. */
  @FunctionalInterface
  public interface Opener {
    /**
     * @param damaged replicas that have made it fail
     */
    EngineStore open(EngineKind kind, Path folder, Set<Long> damaged);
  }

  private final Path directory;
  private final Opener opener;
  private final Map<EngineKind, EngineStore> open = new EnumMap<>(EngineKind.class);

  /** Stores that were closed after a failure; views may still use their files. */
  private final Map<EngineKind, EngineStore> failed = new EnumMap<>(EngineKind.class);

  /** Why stores can't be opened. Each of their replicas asks, and an attempt may take long. */
  private final Map<EngineKind, EngineException> unopenable = new EnumMap<>(EngineKind.class);

  private final Set<Long> damaged = new HashSet<>();

  /** The stores that {@link #failure} has named; only their engines are closed. */
  private final Set<EngineKind> failing = EnumSet.noneOf(EngineKind.class);

  /** Held while stores are maintained, which may take long, and so while one is closed. */
  private final Object maintenance = new Object();

  private boolean mayHaveSetAside = true;

  public EngineStores(Path directory, Opener opener) {
    this.directory = directory;
    this.opener = opener;
  }

  public synchronized EngineStore of(EngineKind kind) {
    if (unopenable.containsKey(kind)) {
      throw unopenable.get(kind).again();
    }
    if (failed.containsKey(kind) && failed.get(kind).isInUse()) {
      throw new EngineException(
          EngineException.Reason.CLOSED, folderOf(kind) + " is still being read");
    }
    failed.remove(kind);
    mayHaveSetAside = true; // a store or an engine that opens may keep files

    try {
      return open.computeIfAbsent(kind, this::open);
    } catch (EngineException e) {
      if (e.isDamage()) {
        unopenable.put(kind, e);
      }
      throw e;
    }
  }

  public synchronized Map<EngineKind, EngineStore> opened() {
    return open.isEmpty() ? Map.of() : new EnumMap<>(open);
  }

  /** Runs a task on each open store; none is closed meanwhile. */
  void maintain(Consumer<EngineStore> task) {
    synchronized (maintenance) {
      opened().values().forEach(task);
    }
  }

  /** Deletes a replica's engine, if there is one. It must be closed. */
  public synchronized void drop(long replica) {
    open.values().forEach(store -> store.drop(replica));
    damaged.remove(replica);
  }

  /**
   * Deletes engines that an earlier run of the node has left, of replicas that it no longer has.
   */
  public synchronized void dropAllExcept(Set<Long> replicas) {
    for (EngineKind kind : EngineKind.values()) {
      try {
        if (Files.isDirectory(folderOf(kind))) {
          EngineStore store = of(kind);
          store.replicas().stream()
              .filter(replica -> !replicas.contains(replica))
              .toList()
              .forEach(store::drop);
        }
      } catch (EngineException e) {
        e.throwUnlessDamage(); // its replicas report it when they are opened
      }
    }
  }

  /** See {@link StorageRepair}, as for the following methods. */
  public synchronized Optional<StorageRepair.StoreFailure> failure() {
    Set<Long> all = new HashSet<>();
    Set<Long> causes = new HashSet<>();
    open.forEach(
        (kind, store) ->
            store
                .failure()
                .ifPresent(
                    found -> {
                      failing.add(kind);
                      all.addAll(store.replicas());
                      causes.addAll(found);
                    }));
    damaged.addAll(causes);
    return failing.isEmpty()
        ? Optional.empty()
        : Optional.of(new StorageRepair.StoreFailure(all, causes));
  }

  public void closeFailed() {
    synchronized (maintenance) {
      synchronized (this) {
        unopenable.clear(); // replicas try their files again
        for (EngineKind kind : failing) {
          EngineStore store = Objects.requireNonNull(open.remove(kind));
          failed.put(kind, store);
          try {
            store.close();
          } catch (EngineException e) {
            e.throwUnlessDamage(); // the next opening reports it
          }
        }
        failing.clear();
      }
    }
  }

  public synchronized void deleteDamaged(EngineKind kind, long replica) {
    unopenable.remove(kind); // the error may have passed
    try {
      var _ = of(kind);
    } catch (EngineException e) {
      e.throwUnlessDamage();
      setAside(kind);
    }
    of(kind).drop(replica);
    damaged.remove(replica);
  }

  public synchronized void deleteSetAside() {
    if (mayHaveSetAside) {
      mayHaveSetAside = false;
      for (EngineKind kind : EngineKind.values()) {
        try {
          new DamagedStore(folderOf(kind)).delete();
          KeptFiles.deleteAll(folderOf(kind));
        } catch (IOException e) {
          LOG.log(
              System.Logger.Level.WARNING,
              "old files of " + folderOf(kind) + " can't be deleted: " + e);
        }
      }
    }
  }

  @Override
  public synchronized void close() {
    open.values().forEach(EngineStore::close);
  }

  private EngineStore open(EngineKind kind) {
    try {
      // The log drops entries that an engine has made durable, so a power cut must not remove the
      // engine's directory.
      Directories.make(directory);
    } catch (IOException e) {
      throw FileErrors.of("making " + directory, e);
    }
    try {
      new DamagedStore(folderOf(kind)).finish();
    } catch (IOException e) {
      throw notSetAside(kind, e);
    }
    return opener.open(kind, folderOf(kind), Set.copyOf(damaged));
  }

  private void setAside(EngineKind kind) {
    Path aside;
    try {
      aside = new DamagedStore(folderOf(kind)).setAside();
    } catch (IOException e) {
      throw notSetAside(kind, e);
    }
    unopenable.remove(kind);
    mayHaveSetAside = true;
    LOG.log(
        System.Logger.Level.WARNING,
        "%s can't be opened. It is kept in %s until all its replicas are rebuilt"
            .formatted(folderOf(kind), aside));
  }

  private EngineException notSetAside(EngineKind kind, IOException e) {
    return new EngineException(
        EngineException.Reason.DAMAGED, folderOf(kind) + " can't be set aside: " + e, e);
  }

  private Path folderOf(EngineKind kind) {
    return directory.resolve(kind.name().toLowerCase(Locale.ROOT));
  }
}
