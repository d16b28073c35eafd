package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.DamageReports;
import dev.kvorum.kvnode.shard.replica.ReplicaOptions;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The engines of replicas that are open, wait for another one here, or may still be made by a
 * split. Used in the background.
 */
final class ReplicaEngines {
  /**
   * @param keeping how the engine's content survives a restart
   * @param seed for the replica's random choices, different at each start
   */
  record ReplicaEngine(Engine engine, ReplicaOptions.Keeping keeping, long seed) {}

  private final LocalReplicas.Storage storage;
  private final ReplicaRepair repair;
  private final DamageReports damage;
  private final Map<Long, ReplicaEngine> byReplica = new HashMap<>();

  ReplicaEngines(LocalReplicas.Storage storage, ReplicaRepair repair, DamageReports damage) {
    this.storage = storage;
    this.repair = repair;
    this.damage = damage;
  }

  /** Opens it if necessary. */
  ReplicaEngine of(ClusterState state, ShardDescriptor shard, long replica) {
    return byReplica.computeIfAbsent(replica, _ -> open(state, shard, replica));
  }

  /** A live view. */
  Set<Long> replicas() {
    return Collections.unmodifiableSet(byReplica.keySet());
  }

  boolean isOnDisk(long replica) {
    return Objects.requireNonNull(byReplica.get(replica)).keeping()
        == ReplicaOptions.Keeping.IN_ENGINE;
  }

  void close(long replica) {
    Optional.ofNullable(byReplica.remove(replica)).ifPresent(closed -> closed.engine().close());
    damage.byReplica().remove(replica);
  }

  private ReplicaEngine open(ClusterState state, ShardDescriptor shard, long replica) {
    Supplier<Engine> files =
        () -> new WatchedEngine(storage.openEngine(state, shard, replica), replica, damage);
    Supplier<Engine> newFiles =
        () -> {
          storage.deleteDamagedEngine(state, shard, replica);
          return files.get();
        };
    Engine engine =
        repair.isWithoutState(replica) ? new RebuiltEngine(replica, newFiles) : files.get();
    return new ReplicaEngine(engine, storage.keeping(state, shard), storage.nextSeed());
  }
}
