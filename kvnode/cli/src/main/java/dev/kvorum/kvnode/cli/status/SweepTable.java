package dev.kvorum.kvnode.cli.status;

import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.kvnode.cli.shell.TextTable;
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
    List<StatusInfo.Shard> shards =
        view.shards().stream().filter(StatusInfo.Shard::isLeaderless).toList();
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
    for (StatusInfo.Shard shard : shards) {
      Map<String, StatusInfo.Sweep> sweeps = sweeps(shard.id(), view);
      textTable.row(
          shard.id(),
          shard.keyspace(),
          shard.nodes().stream().filter(node -> answers(node, sweeps, view)).count()
              + " of "
              + shard.nodes().size(),
          behind(shard, sweeps, view),
          age(sweeps.values()),
          String.valueOf(
              sweeps.values().stream().mapToLong(StatusInfo.Sweep::deletions).max().orElse(0)));
    }
    return "\n" + textTable;
  }

  /** Of the oldest sweep with all other replicas; a replica knows only those since its start. */
  private static String age(Collection<StatusInfo.Sweep> sweeps) {
    return sweeps.isEmpty() || sweeps.stream().anyMatch(sweep -> sweep.ageMs().isEmpty())
        ? "-"
        : sweeps.stream().mapToLong(sweep -> sweep.ageMs().orElseThrow()).max().orElseThrow() / 1000
            + " s ago";
  }

  /** By node. */
  private static Map<String, StatusInfo.Sweep> sweeps(String shard, ClusterView view) {
    Map<String, StatusInfo.Sweep> sweeps = new TreeMap<>();
    for (StatusInfo status : view.statuses()) {
      status.shards().stream()
          .filter(known -> known.id().equals(shard))
          .flatMap(known -> known.local().flatMap(StatusInfo.Replica::sweep).stream())
          .forEach(sweep -> sweeps.put(status.nodeId(), sweep));
    }
    return sweeps;
  }

  private static String behind(
      StatusInfo.Shard shard, Map<String, StatusInfo.Sweep> sweeps, ClusterView view) {
    String names =
        shard.nodes().stream()
            .filter(
                node ->
                    !answers(node, sweeps, view)
                        || sweeps.containsKey(node) && !sweeps.get(node).current())
            .map(view::nameOf)
            .sorted()
            .collect(Collectors.joining(" "));
    return names.isEmpty() ? "-" : names;
  }

  /** Whether the node has answered, or another one that has reaches it: not all may be asked. */
  private static boolean answers(
      String node, Map<String, StatusInfo.Sweep> sweeps, ClusterView view) {
    return sweeps.containsKey(node)
        || view.statuses().stream()
            .flatMap(status -> status.nodes().stream())
            .anyMatch(known -> known.id().equals(node) && known.reachable());
  }
}
