package dev.kvorum.kvnode.cli.status;

import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ReplicaStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Sweep;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Prints which replicas of leaderless shards may lack writes: those that don't answer, and those
 * that have not caught up since they missed some.
 */
final class SweepTable {

  private SweepTable() {}

  /** Empty for a cluster without leaderless shards. */
  static String of(ClusterView view) {
    List<ShardStatus> shards = view.shards().stream().filter(ShardStatus::isLeaderless).toList();
    if (shards.isEmpty()) {
      return "";
    }
    var textTable =
        new TextTable(
            "LEADERLESS SHARD",
            "KEYSPACE",
            "ANSWERING",
            "MAY LACK WRITES",
            "ALL COMPARED",
            "DELETIONS KEPT");
    for (ShardStatus shard : shards) {
      Map<Long, Sweep> sweeps = sweeps(shard.id(), view);
      textTable.row(
          Long.toUnsignedString(shard.id()),
          shard.keyspace(),
          shard.nodes().stream().filter(node -> answers(node, sweeps, view)).count()
              + " of "
              + shard.nodes().size(),
          behind(shard, sweeps, view),
          age(sweeps.values()),
          String.valueOf(sweeps.values().stream().mapToLong(Sweep::deletions).max().orElse(0)));
    }
    return "\n" + textTable;
  }

  /** Of the oldest sweep with all other replicas; a replica knows only those since its start. */
  private static String age(Collection<Sweep> sweeps) {
    return sweeps.isEmpty() || sweeps.stream().anyMatch(sweep -> sweep.ageMillis().isEmpty())
        ? "-"
        : sweeps.stream().mapToLong(sweep -> sweep.ageMillis().orElseThrow()).max().orElseThrow()
                / 1000
            + " s ago";
  }

  /** By node. */
  private static Map<Long, Sweep> sweeps(long shard, ClusterView view) {
    Map<Long, Sweep> sweeps = new TreeMap<>();
    for (NodeStatus status : view.statuses()) {
      status.shards().stream()
          .filter(known -> known.id() == shard)
          .flatMap(known -> known.local().flatMap(ReplicaStatus::sweep).stream())
          .forEach(sweep -> sweeps.put(status.nodeId(), sweep));
    }
    return sweeps;
  }

  private static String behind(ShardStatus shard, Map<Long, Sweep> sweeps, ClusterView view) {
    String names =
        shard.nodes().stream()
            .filter(
                node ->
                    !answers(node, sweeps, view)
                        || sweeps.containsKey(node) && !sweeps.get(node).isCurrent())
            .map(view::nameOf)
            .sorted()
            .collect(Collectors.joining(" "));
    return names.isEmpty() ? "-" : names;
  }

  /** Whether the node has answered, or another one that has reaches it: not all may be asked. */
  private static boolean answers(long node, Map<Long, Sweep> sweeps, ClusterView view) {
    return sweeps.containsKey(node)
        || view.statuses().stream()
            .flatMap(status -> status.nodes().stream())
            .anyMatch(known -> known.id() == node && known.reachable());
  }
}
