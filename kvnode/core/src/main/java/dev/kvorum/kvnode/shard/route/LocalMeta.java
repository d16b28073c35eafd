package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.MetaMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;

/** This node's view of meta's log. Any thread. */
public record LocalMeta(ClusterMap map, LocalShards local) {

  /**
   * Whether the log contains the cluster's first state: a replica of meta here says so, or the map
   * is of a later state.
   */
  public boolean isFormed() {
    return map.state().filter(state -> !state.asFormed()).isPresent()
        || local
            .replicaOfShard(ShardDescriptor.META)
            .filter(replica -> MetaMachine.isFormed(replica.machine().engine()))
            .isPresent();
  }

  /** Whether this node leads meta. */
  public boolean leads() {
    return local.replicaOfShard(ShardDescriptor.META).filter(RaftReplica::leads).isPresent();
  }
}
