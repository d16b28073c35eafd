package dev.kvorum.kvnode.cli.status;

import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import dev.kvorum.kvnode.shard.route.NodeControl.ReplicaStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The status of several nodes, merged. For each shard the leader with the highest term counts: only
 * a leader knows its followers' lag, and a deposed leader may not know yet that it was deposed.
 * Pure.
 *
 * @param shards by id, in order
 */
public record ClusterView(List<NodeStatus> statuses, Collection<ShardStatus> shards) {

  private static final Comparator<ShardStatus> BY_AUTHORITY =
      Comparator.comparing(ClusterView::claimsLeadership)
          .thenComparing(shard -> shard.local().map(ReplicaStatus::term).orElse(-1L))
          .thenComparing(ShardStatus::epoch);

  public static ClusterView of(List<AdminResponse> answers) {
    List<NodeStatus> told =
        answers.stream()
            .filter(AdminResponse.Success.class::isInstance)
            .map(answer -> ((AdminResponse.Success) answer).status())
            .toList();
    Map<Long, ShardStatus> shards = new TreeMap<>(Long::compareUnsigned);
    for (NodeStatus status : told) {
      for (ShardStatus shard : status.shards()) {
        shards.merge(
            shard.id(),
            shard,
            (known, other) -> BY_AUTHORITY.compare(known, other) >= 0 ? known : other);
      }
    }
    return new ClusterView(told, List.copyOf(shards.values()));
  }

  public Optional<String> clusterId() {
    return statuses.stream().flatMap(status -> status.clusterId().stream()).findFirst();
  }

  public long readyNodes() {
    return statuses.stream().filter(status -> status.phase() == Phase.READY).count();
  }

  public boolean everyShardHasLeader() {
    return !shards.isEmpty()
        && shards.stream()
            .allMatch(shard -> shard.isLeaderless() || shard.leaderNode().isPresent());
  }

  /** The name a node gives itself, else its address, else its id. */
  public String nameOf(long node) {
    Map<Long, String> names = new LinkedHashMap<>();
    statuses.forEach(status -> names.putIfAbsent(status.nodeId(), status.name()));
    statuses.stream()
        .flatMap(status -> status.nodes().stream())
        .forEach(known -> names.putIfAbsent(known.id(), known.address()));
    return names.getOrDefault(node, Long.toUnsignedString(node));
  }

  private static boolean claimsLeadership(ShardStatus shard) {
    return shard.local().map(replica -> replica.role().equals("LEADER")).orElse(false);
  }
}
