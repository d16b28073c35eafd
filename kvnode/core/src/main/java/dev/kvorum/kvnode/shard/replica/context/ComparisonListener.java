package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.engine.Engine;

/** Is told when a replica has applied an entry at which its shard's replicas are compared. */
@FunctionalInterface
public interface ComparisonListener {
  ComparisonListener NONE = (_, _, _) -> {};

  /** On the replica's thread, before the next entry is applied. */
  void applied(long replica, long index, Engine engine);
}
