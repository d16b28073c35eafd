package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.ReplicaContext;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.security.SecureRandom;
import java.util.Set;

/** The engines and files of a node's replicas; adds opened replicas to {@link LocalShards}. */
final class ReplicaStorage implements LocalReplicas.Storage {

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
  public LocalReplicas.ReplicaEngine openEngine(
      ClusterState map, ShardDescriptor shard, long replica) {
    EngineKind kind = engineOf(map, shard);
    return new LocalReplicas.ReplicaEngine(
        engines.open(kind, replica), Engines.keeping(kind), seeds.nextLong());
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
    context.clearSnapshots(other -> other != replica);
  }

  @Override
  public void deleteAllFilesExcept(Set<Long> replicas) {
    engines.dropAllExcept(replicas);
    context.clearSnapshots(replicas::contains);
  }

  /** Meta's shard is in no keyspace, and small: it is kept in memory. */
  private static EngineKind engineOf(ClusterState map, ShardDescriptor shard) {
    return map.keyspace(shard.keyspace()).map(Keyspace::engine).orElse(EngineKind.MEMORY);
  }
}
