package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.MemoryShare;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;

/**
 * The engines of one library on a node. Each has its own directory; all share one limit for
 * buffered changes.
 */
public final class BufferedStore implements EngineStore {

  private static final System.Logger LOG = System.getLogger(BufferedStore.class.getName());

  private final TableLibrary tableLibrary;
  private final StoreDirectory storeDirectory;
  private final WriteBufferLimit buffers;

  /** The current generations of replicas that were not opened yet. */
  private final Map<Long, GenerationDirectory> unopened;

  private final Map<Long, BufferedReplica> replicas = new HashMap<>();
  private final Map<Long, Engine> open = new HashMap<>();
  private boolean closed;

  private BufferedStore(
      TableLibrary tableLibrary,
      StoreDirectory storeDirectory,
      MemoryShare memory,
      ThreadFactory flusher) {
    this.tableLibrary = tableLibrary;
    this.storeDirectory = storeDirectory;
    buffers = new WriteBufferLimit(tableLibrary.name(), memory, flusher);
    unopened = storeDirectory.currentGenerations();
  }

  /**
   * @param memory for the buffered changes of all replicas together
   * @param flusher creates the flushing thread; its uncaught exception handler gets unexpected
   *     errors
   */
  public static BufferedStore open(
      Path directory, TableLibrary tableLibrary, MemoryShare memory, ThreadFactory flusher) {
    return new BufferedStore(tableLibrary, StoreDirectory.open(directory), memory, flusher);
  }

  @Override
  public synchronized Engine open(long replica) {
    if (closed) {
      throw new EngineException(
          Reason.CLOSED,
          "the " + tableLibrary.name() + " engines in " + storeDirectory.root() + " are closed");
    }
    if (open.containsKey(replica)) {
      throw new IllegalStateException(
          "the " + tableLibrary.name() + " engine of replica " + replica + " is open already");
    }
    Engine engine = new BufferedEngine(state(replica), () -> closed(replica));
    open.put(replica, engine);
    return engine;
  }

  @Override
  public synchronized Set<Long> replicas() {
    Set<Long> all = new HashSet<>(unopened.keySet());
    all.addAll(replicas.keySet());
    return Collections.unmodifiableSet(all);
  }

  @Override
  public synchronized void drop(long replica) {
    if (open.containsKey(replica)) {
      throw new IllegalStateException(
          "close the "
              + tableLibrary.name()
              + " engine of replica "
              + replica
              + " before it is dropped");
    }
    if (unopened.containsKey(replica)) {
      GenerationDirectory generationDirectory = unopened.remove(replica);
      generationDirectory.markVoid();
      generationDirectory.deleteWithoutWaiting();
    }
    if (replicas.containsKey(replica)) {
      replicas.remove(replica).drop();
    }
  }

  @Override
  public void maintain(long keptFreeBytes) {
    buffers.maintain();
    tableLibrary.trim();
  }

  /** Somebody has deleted the directory. */
  @Override
  public Optional<Set<Long>> failure() {
    return Files.isDirectory(storeDirectory.root()) ? Optional.empty() : Optional.of(replicas());
  }

  @Override
  public boolean isInUse() {
    return storeDirectory.isInUse();
  }

  /** Flushes all buffered changes, so that the next start has little to replay from the log. */
  @Override
  public synchronized void close() {
    for (BufferedReplica bufferedReplica : replicas.values()) {
      try {
        bufferedReplica.flush();
      } catch (EngineException e) {
        LOG.log(
            System.Logger.Level.WARNING,
            "a flush failed at the stop, so the next start replays more of the log: "
                + e.getMessage());
      }
    }
    closeUnflushed();
  }

  /** Closes like a crash of the process: unflushed changes are lost. */
  public synchronized void crash() {
    closeUnflushed();
  }

  private void closeUnflushed() {
    List.copyOf(open.values()).forEach(Engine::close);
    if (!closed) {
      closed = true;
      buffers.close();
      replicas.values().forEach(BufferedReplica::close);
      replicas.clear();
      storeDirectory.release();
    }
  }

  private BufferedReplica state(long replica) {
    if (!replicas.containsKey(replica)) {
      replicas.put(
          replica, new BufferedReplica(generation(replica), storeDirectory, tableLibrary, buffers));
      unopened.remove(replica);
    }
    return replicas.get(replica);
  }

  private Generation generation(long replica) {
    if (unopened.containsKey(replica)) {
      return unopened.get(replica).open(tableLibrary);
    }
    GenerationDirectory generationDirectory = storeDirectory.next(replica);
    generationDirectory.make(tableLibrary, Collections.emptyIterator(), 0);
    return generationDirectory.openNew(tableLibrary);
  }

  private synchronized void closed(long replica) {
    open.remove(replica);
  }
}
