package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.hosting.HostingScope;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The storage of {@link OfflineReplicas}: each Raft replica becomes a {@link ReplayedShard}. */
final class OfflineStorage extends ReplicaStorage {

  private final ReplicaContext context;
  private final Map<Long, Long> keyspaceByReplica = new ConcurrentHashMap<>();
  private final Map<Long, ReplayedShard> byReplica = new ConcurrentHashMap<>();

  OfflineStorage(ReplicaContext context, Engines engines, LocalShards local) {
    super(context, engines, local);
    this.context = context;
  }

  @Override
  public HostingScope scope() {
    return HostingScope.DISK;
  }

  @Override
  public Engine openEngine(ClusterState map, ShardDescriptor shard, long replica) {
    map.keyspace(shard.keyspace()).ifPresent(found -> keyspaceByReplica.put(replica, found.id()));
    return super.openEngine(map, shard, replica);
  }

  @Override
  public StateMachine wrap(ShardDescriptor shard, long replica, StateMachine machine) {
    if (shard.isMeta()) {
      return machine;
    }
    var replayed =
        new ReplayedShard(
            machine.keyValues().orElseThrow(),
            this::versionOfShard,
            Optional.ofNullable(byReplica.get(replica)));
    byReplica.put(replica, replayed);
    return replayed;
  }

  /**
   * A replica that stops for damage replays its splits when it is opened again. Its store opens
   * only after all views are closed.
   */
  @Override
  public void unregister(RaftReplica replica) {
    super.unregister(replica);
    if (!context.map().isSurvivor(replica.id())) {
      Optional.ofNullable(byReplica.get(replica.id())).ifPresent(ReplayedShard::close);
    }
  }

  /** Empty for a replica of another keyspace, and for a leaderless one. */
  Optional<ReplayedShard> shardOf(RaftReplica replica, long keyspace) {
    return Optional.ofNullable(byReplica.get(replica.id()))
        .filter(_ -> Long.valueOf(keyspace).equals(keyspaceByReplica.get(replica.id())));
  }

  void closeViews() {
    byReplica.values().forEach(ReplayedShard::close);
  }

  private long versionOfShard(long shard) {
    return byReplica.values().stream()
        .filter(each -> each.shardState().filter(state -> state.shard() == shard).isPresent())
        .mapToLong(ReplayedShard::version)
        .max()
        .orElseThrow();
  }
}
