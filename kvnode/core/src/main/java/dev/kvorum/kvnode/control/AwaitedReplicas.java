package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The replicas that a node has yet to copy: its learners, those that await a snapshot, and those of
 * the node whose place it has taken.
 */
record AwaitedReplicas(ClusterState state, ObservedCluster observed) {

  /** Their sizes, as those of their leaders. The caller may change the map. */
  Map<Long, Long> bytesByShard(long node) {
    Map<Long, Long> bytes = new HashMap<>();
    state.shards().stream()
        .filter(shard -> isAwaited(shard, node))
        .forEach(shard -> bytes.put(shard.id(), bytes(shard)));
    return bytes;
  }

  private boolean isAwaited(ShardDescriptor shard, long node) {
    return shard.replicas().stream()
        .filter(place -> place.node() == node)
        .findFirst()
        .map(place -> lacksData(shard, place))
        .orElseGet(
            () -> shard.replicas().stream().anyMatch(place -> hasReplaced(node, place.node())));
  }

  private boolean lacksData(ShardDescriptor shard, Placement place) {
    return observed.behind().contains(place.replica())
        || place.standing() == IntendedRole.LEARNER && !observed.isCaughtUp(shard, place);
  }

  private boolean hasReplaced(long node, long former) {
    return state.node(former).stream()
        .flatMap(state::successors)
        .anyMatch(next -> next.id() == node);
  }

  private long bytes(ShardDescriptor shard) {
    return Optional.ofNullable(observed.shards().get(shard.id()))
        .flatMap(
            seen -> shard.placeOn(seen.leader()).map(place -> seen.replicas().get(place.replica())))
        .map(ReplicaSummary::bytes)
        .orElse(0L);
  }
}
