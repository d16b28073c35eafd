package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions.Keeping;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotFiles;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.CheckedStateMachine;
import dev.kvorum.kvnode.sim.clients.OwnReplicaRead;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** The engines and files of one process's replicas. */
final class SimReplicaStorage implements LocalReplicas.Storage {

  private final SimContext context;
  private final SimNode node;
  private final ReplicaContext replicaContext;
  private final SplittableRandom random;
  private final LocalShards local;

  SimReplicaStorage(
      SimContext context,
      SimNode node,
      ReplicaContext replicaContext,
      SplittableRandom random,
      LocalShards local) {
    this.context = context;
    this.node = node;
    this.replicaContext = replicaContext;
    this.random = random;
    this.local = local;
  }

  @Override
  public Engine openEngine(ClusterState map, ShardDescriptor shard, long replica) {
    return node.engines().open(kindOf(shard), replica);
  }

  @Override
  public Keeping keeping(ClusterState map, ShardDescriptor shard) {
    return kindOf(shard) == EngineKind.MEMORY ? Keeping.IN_SNAPSHOTS : Keeping.IN_ENGINE;
  }

  @Override
  public long nextSeed() {
    return random.nextLong();
  }

  @Override
  public Optional<StoreFailure> failure() {
    return node.engines().stores().failure();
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
    node.engines().stores().closeFailed();
  }

  @Override
  public void deleteDamagedEngine(ClusterState map, ShardDescriptor shard, long replica) {
    context.totals().count("replicas rebuilt in place");
    node.engines().stores().deleteDamaged(kindOf(shard), replica);
  }

  @Override
  public void deleteStoresSetAside() {
    node.engines().stores().deleteSetAside();
  }

  @Override
  public StateMachine wrap(ShardDescriptor shard, long replica, StateMachine machine) {
    node.shardTimeChecker().applied(replica, machine.stampMillis());
    return new CheckedStateMachine(shard.id(), replica, machine, node, context);
  }

  @Override
  public StateMachine wrapLeaderless(long replica, StateMachine machine) {
    context.history().addLeaderless(replica);
    if (node.isOldCopy()) {
      context.history().addOldCopy(replica);
    }
    return new CheckedStateMachine(ShardDescriptor.META, replica, machine, node, context);
  }

  @Override
  public void registerLeaderless(RaftReplica replica) {
    local.addLeaderless(replica);
    // A client has waited for this start.
    if (context.scenario().has(Feature.LEADERLESS) && !node.isOldCopy()) {
      context
          .history()
          .registers()
          .lastKey(replica.id())
          .map(key -> new OwnReplicaRead(context, node, key))
          .ifPresent(read -> node.after(node.shortly(), () -> node.serve(read::run)));
    }
  }

  @Override
  public void register(ShardDescriptor shard, RaftReplica replica) {
    SimFailure.check(
        replica.status().commit() <= context.history().group(shard.id()).committed(),
        "a replica starts with no more than was committed",
        replica.status());
    local.add(shard, replica);
  }

  @Override
  public void unregister(RaftReplica replica) {
    local.remove(replica);
  }

  @Override
  public void deleteFiles(long replica) {
    node.engines().stores().drop(replica);
    SnapshotFiles.keepOnly(replicaContext, other -> other != replica);
    context.totals().count("replicas gone");
  }

  @Override
  public void deleteAllFilesExcept(Set<Long> replicas) {
    node.engines().stores().dropAllExcept(replicas);
    SnapshotFiles.keepOnly(replicaContext, replicas::contains);
  }

  private EngineKind kindOf(ShardDescriptor shard) {
    return shard.isMeta() ? EngineKind.MEMORY : node.engines().kind();
  }
}
