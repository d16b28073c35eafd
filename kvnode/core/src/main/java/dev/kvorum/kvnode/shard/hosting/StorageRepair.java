package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Optional;
import java.util.Set;

/** What the repair of replicas needs of their storage. Called in the background. */
public interface StorageRepair {
  /**
   * Stores that take no more writes until they are opened again.
   *
   * @param replicas all that they have
   * @param damaged those that are the cause
   */
  record StoreFailure(Set<Long> replicas, Set<Long> damaged) {}

  Optional<StoreFailure> failure();

  /** Whether another node has told that its replica is damaged. */
  boolean isDamagedOnItsNode(long node, long replica);

  /** Closes these stores, after their engines. The next engine opens its store again. */
  void closeFailedStores();

  /**
   * Deletes the files of a closed engine. If its whole store can't be opened, that is set aside
   * instead, as it has the files of other replicas.
   */
  void deleteDamagedEngine(ClusterState map, ShardDescriptor shard, long replica);

  /** Deletes the stores that were set aside: no replica lacks its state any more. */
  void deleteStoresSetAside();
}
