package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.NodeRoom;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes' reports as the coordinator's view has them, for checking a request on any node.
 *
 * @param own the capacity of this node. A node without a report is taken to hold as many replicas:
 *     otherwise any shape is accepted in the first second of a cluster or a coordinator
 */
record ViewedReports(Optional<ObservedCluster> view, NodeCapacity own) implements NodeRoom.Reports {

  /** Whether a node answers, as far as the coordinator is known to see it. */
  boolean isReachable(long node) {
    Map<Long, NodeSeen> seen = view.map(ObservedCluster::nodes).orElse(Map.of());
    return seen.isEmpty() || seen.containsKey(node) && seen.get(node).reachable();
  }

  @Override
  public NodeCapacity capacity(long node) {
    return view.map(seen -> seen.nodes().get(node))
        .map(NodeSeen::capacity)
        .filter(capacity -> !capacity.equals(NodeCapacity.UNKNOWN))
        .orElseGet(() -> NodeCapacity.ofReplicas(own.replicasMax()));
  }

  @Override
  public long bytes(ShardDescriptor shard, Placement place) {
    return replica(shard, place).map(ReplicaSummary::bytes).orElse(0L);
  }

  @Override
  public boolean isAdopting(ShardDescriptor shard, Placement place) {
    return replica(shard, place).filter(ReplicaSummary::adopting).isPresent();
  }

  Optional<ReplicaSummary> replica(ShardDescriptor shard, Placement place) {
    return view.map(seen -> seen.shards().get(shard.id()))
        .map(seen -> seen.replicas().get(place.replica()));
  }
}
