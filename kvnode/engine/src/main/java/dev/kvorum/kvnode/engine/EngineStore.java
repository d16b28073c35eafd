package dev.kvorum.kvnode.engine;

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

  @Override
  void close();
}
