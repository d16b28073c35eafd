package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.EngineException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The damage in the files of one node's engines. It outlasts the process, and ends with the files,
 * or when it is mended, as an I/O error may pass.
 */
public final class EngineDamage {
  /** What a damaged replica does. */
  public enum Kind {
    /** Some keys can't be read, and no scan gets far. */
    BLOCK,
    /** Nothing can be read, and the engine can't be opened. */
    INDEX,
    /**
     * As a block; the next write meets it, and then the whole store takes no writes, as RocksDB.
     */
    COMPACTED_BLOCK
  }

  private final Map<Long, Kind> byReplica = new TreeMap<>();
  private Optional<Long> stoppedBy = Optional.empty();

  public void add(long replica, Kind kind) {
    byReplica.put(replica, kind);
  }

  public void mend(long replica) {
    byReplica.remove(replica);
  }

  public Set<Long> replicas() {
    return Set.copyOf(byReplica.keySet());
  }

  void clear() {
    byReplica.clear();
    storeClosed();
  }

  void storeClosed() {
    stoppedBy = Optional.empty();
  }

  /** The replica whose damage has stopped the writes of its store. */
  Optional<Long> stoppedBy() {
    return stoppedBy;
  }

  void beforeOpen(long replica) {
    failIf(byReplica.get(replica) == Kind.INDEX, replica);
  }

  void beforeGet(long replica, byte[] key) {
    if (byReplica.containsKey(replica)) {
      failIf(byReplica.get(replica) == Kind.INDEX || Arrays.hashCode(key) % 3 == 0, replica);
    }
  }

  /**
   * @param pairs that the cursor has returned
   */
  void beforeNext(long replica, int pairs) {
    if (byReplica.containsKey(replica)) {
      failIf(byReplica.get(replica) == Kind.INDEX || pairs > 0, replica);
    }
  }

  void beforeWrite(long replica) {
    if (stoppedBy.isEmpty() && byReplica.get(replica) == Kind.COMPACTED_BLOCK) {
      stoppedBy = Optional.of(replica);
    }
    stoppedBy.ifPresent(cause -> failIf(true, cause));
  }

  private static void failIf(boolean fails, long replica) {
    if (fails) {
      throw new EngineException(
          EngineException.Reason.DAMAGED,
          "a file of replica " + replica + " is damaged (injected)");
    }
  }
}
