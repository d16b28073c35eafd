package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotFiles;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;

/** The engines and files of a node's replicas; adds opened replicas to {@link LocalShards}. */
sealed class ReplicaStorage implements LocalReplicas.Storage permits OfflineStorage {

  private final ReplicaContext context;
  private final Engines engines;
  private final LocalShards local;
  private final SecureRandom seeds = new SecureRandom();

  ReplicaStorage(ReplicaContext context, Engines engines, LocalShards local) {
    this.context = context;
    this.engines = engines;
    this.local = local;
  }

  @Override
  public Engine openEngine(ClusterState map, ShardDescriptor shard, long replica) {
    return engines.open(engineOf(map, shard), replica);
  }

  @Override
  public ReplicaOptions.Keeping keeping(ClusterState map, ShardDescriptor shard) {
    return Engines.keeping(engineOf(map, shard));
  }

  @Override
  public long nextSeed() {
    return seeds.nextLong();
  }

  @Override
  public Optional<StoreFailure> failure() {
    return engines.stores().failure();
  }

  @Override
  public boolean isDamagedOnItsNode(long node, long replica) {
    return local
        .health()
        .of(node)
        .damageOf(replica)
        .filter(NodeHealth.DamagedReplica::isDamaged)
        .isPresent();
  }

  @Override
  public void closeFailedStores() {
    engines.stores().closeFailed();
  }

  @Override
  public void deleteDamagedEngine(ClusterState map, ShardDescriptor shard, long replica) {
    engines.stores().deleteDamaged(engineOf(map, shard), replica);
  }

  @Override
  public void deleteStoresSetAside() {
    engines.stores().deleteSetAside();
  }

  @Override
  public void register(ShardDescriptor shard, RaftReplica replica) {
    local.add(shard, replica);
  }

  @Override
  public void registerLeaderless(RaftReplica replica) {
    local.addLeaderless(replica);
  }

  @Override
  public void unregister(RaftReplica replica) {
    local.remove(replica);
  }

  @Override
  public void deleteFiles(long replica) {
    engines.drop(replica);
    SnapshotFiles.keepOnly(context, other -> other != replica);
  }

  @Override
  public void deleteAllFilesExcept(Set<Long> replicas) {
    engines.stores().dropAllExcept(replicas);
    SnapshotFiles.keepOnly(context, replicas::contains);
  }

  /** Meta's shard is in no keyspace, and small: it is kept in memory. */
  private static EngineKind engineOf(ClusterState map, ShardDescriptor shard) {
    return map.keyspace(shard.keyspace()).map(Keyspace::engine).orElse(EngineKind.MEMORY);
  }
}
