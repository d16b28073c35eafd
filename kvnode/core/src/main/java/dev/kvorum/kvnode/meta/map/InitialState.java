package dev.kvorum.kvnode.meta.map;

import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.NextIds;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.Restores;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.NodeState;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The first state of a cluster. Every node derives the same one from the bootstrap record alone, so
 * all may begin with it before they have heard of each other.
 */
final class InitialState {

  private final BootstrapRecord record;
  private final List<Member> nodes;
  private long nextReplica = 1;

  private InitialState(BootstrapRecord record) {
    this.record = record;
    nodes = record.nodes().stream().sorted(Comparator.comparingInt(Member::ordinal)).toList();
  }

  static ClusterState of(BootstrapRecord record) {
    return new InitialState(record).state();
  }

  private ClusterState state() {
    List<ShardDescriptor> shards = new ArrayList<>();
    shards.add(shard(ShardDescriptor.META, "", HashRange.ALL, metaReplicas()));
    List<HashRange> ranges = HashRange.even(record.shards());
    for (int i = 0; i < ranges.size(); i++) {
      shards.add(shard(i + 1, ClusterState.DEFAULT_KEYSPACE, ranges.get(i), replicasFrom(i)));
    }
    return new ClusterState(
        1,
        record.clusterId(),
        nodes.stream().map(InitialState::member).toList(),
        List.of(
            Keyspace.first(
                ClusterState.DEFAULT_KEYSPACE,
                record.engine(),
                record.replicationFactor(),
                record.shards())),
        shards,
        List.of(),
        List.of(),
        new NextIds(nextReplica, shards.size(), 1),
        List.of(),
        List.of(),
        FeatureLevel.OLDEST,
        AccessState.EMPTY,
        Restores.awaiting(record.awaitedRestore()),
        List.of(),
        Topology.NONE,
        0,
        Recoveries.NONE);
  }

  private static NodeInfo member(Member node) {
    return new NodeInfo(node.id(), node.ordinal(), node.address(), 0, "", NodeState.MEMBER);
  }

  private static ShardDescriptor shard(
      long id, String keyspace, HashRange range, List<Placement> replicas) {
    return ShardDescriptor.first(id, keyspace, range, replicas, ShardPhase.ACTIVE);
  }

  /**
   * An odd number of voters, as an even one tolerates no more failures; every other node learns the
   * map from the log.
   */
  private List<Placement> metaReplicas() {
    int most = Math.min(nodes.size(), ClusterState.META_VOTERS_MAX);
    int voters = most % 2 == 0 ? most - 1 : most;
    List<Placement> replicas = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      replicas.add(place(i, i < voters ? IntendedRole.VOTER : IntendedRole.LEARNER));
    }
    return replicas;
  }

  /**
   * Replicas on neighbouring nodes, each shard beginning one further, so that all nodes get about
   * as many.
   */
  private List<Placement> replicasFrom(int shard) {
    List<Placement> replicas = new ArrayList<>();
    for (int i = 0; i < record.replicationFactor(); i++) {
      replicas.add(place((shard + i) % nodes.size(), IntendedRole.VOTER));
    }
    return replicas;
  }

  private Placement place(int node, IntendedRole intendedRole) {
    return new Placement(nextReplica++, nodes.get(node).id(), intendedRole);
  }
}
