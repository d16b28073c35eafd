package dev.kvorum.kvnode.engine;

import java.util.Optional;
import java.util.Set;

/**
 * The engines of one kind on one node, one per replica. The store owns the files and caches that
 * they share.
 */
public interface EngineStore extends AutoCloseable {

  /**
   * Opens a replica's engine, or creates an empty one. It can't be opened twice before it is
   * closed.
   */
  Engine open(long replica);

  /** The replicas that have an engine here, open or not. */
  Set<Long> replicas();

  /**
   * Removes a replica's engine and its data, if there is one. The caller closes the engine first.
   */
  void drop(long replica);

  /**
   * Adapts to the free memory and disk space. One thread calls it about once a second, but not
   * beside {@link #close}.
   *
   * @param keptFreeBytes disk space that background work takes only in order to free more
   */
  default void maintain(long keptFreeBytes) {}

  /**
   * Present if damage has stopped the writes of all its engines: it has to be closed and opened
   * again. The value has the replicas whose files are damaged; all, if that is unknown.
   */
  default Optional<Set<Long>> failure() {
    return Optional.empty();
  }

  /** After {@link #close}: whether a view still uses the files, so that they can't be opened. */
  default boolean isInUse() {
    return false;
  }

  @Override
  void close();
}
