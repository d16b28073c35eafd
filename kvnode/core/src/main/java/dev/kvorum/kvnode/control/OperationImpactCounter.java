package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationImpact;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds up for each running operation what the nodes have counted since it was first seen here. A
 * new coordinator begins at zero, so the receipt of an operation that outlived a leader of meta
 * covers its last part only.
 */
final class OperationImpactCounter {

  /** By node. */
  private final Map<Long, NodeReport> last = new HashMap<>();

  /** By operation. */
  private final Map<Long, OperationImpact> running = new HashMap<>();

  void forget() {
    last.clear();
    running.clear();
  }

  /**
   * Adds the increases in the reports to the operations that were known before, and begins to count
   * for new ones. The first report of a node adds nothing: its counters may be days old.
   */
  Map<Long, OperationImpact> count(
      Map<Long, NodeReport> reports, ClusterState state, long nowMillis) {
    Map<Long, Set<Long>> shardsByOperation =
        state.operations().stream()
            .collect(Collectors.toMap(Operation::id, each -> each.shardsIn(state)));
    reports.forEach((node, report) -> heard(node, report, shardsByOperation));
    Set<Long> ids = shardsByOperation.keySet();
    last.keySet().removeIf(node -> !reports.containsKey(node) && state.node(node).isEmpty());
    running.keySet().retainAll(ids);
    ids.forEach(id -> running.putIfAbsent(id, OperationImpact.since(nowMillis)));
    return Map.copyOf(running);
  }

  private void heard(long node, NodeReport now, Map<Long, Set<Long>> shardsByOperation) {
    NodeReport before = last.put(node, now);
    if (before != null && !before.traffic().equals(now.traffic())) {
      shardsByOperation.forEach(
          (id, shards) ->
              running.computeIfPresent(id, (_, impact) -> impact.plus(now.since(before, shards))));
    }
  }
}
