package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures how far new leaderless replicas are, by their size beside that of the others. Their own
 * nodes don't know how much is to come.
 */
final class SweepMeter {

  private final Map<Long, CopyMeter> byNode = new HashMap<>();

  List<CopyReport> report(ClusterState state, Map<Long, ShardSummary> seen, long now) {
    Map<Long, List<CopyProgress>> running = new HashMap<>();
    for (ShardDescriptor shard : state.shards()) {
      ShardSummary summary = seen.get(shard.id());
      if (summary != null && state.isLeaderless(shard)) {
        for (Placement place : shard.replicas()) {
          progress(shard, place, summary)
              .ifPresent(
                  copy -> running.computeIfAbsent(place.node(), _ -> new ArrayList<>()).add(copy));
        }
      }
    }
    byNode.keySet().retainAll(running.keySet());
    List<CopyReport> reports = new ArrayList<>();
    running.forEach(
        (node, copies) ->
            reports.addAll(byNode.computeIfAbsent(node, CopyMeter::new).report(copies, now)));
    return reports;
  }

  private static Optional<CopyProgress> progress(
      ShardDescriptor shard, Placement place, ShardSummary summary) {
    long largest =
        summary.replicas().values().stream().mapToLong(ReplicaSummary::bytes).max().orElse(0);
    return Optional.ofNullable(summary.replicas().get(place.replica()))
        .filter(own -> place.standing() == IntendedRole.LEARNER && own.adopting())
        .map(own -> new ByteProgress(own.bytes(), largest))
        .map(bytes -> new CopyProgress(CopyProgress.Kind.REBUILD, shard.id(), bytes));
  }
}
