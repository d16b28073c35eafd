package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a node may open its replicas although its disk is from a cluster below {@link
 * FeatureLevel#OLDEST}. Pure.
 *
 * @param state the newest map that any node has shown
 * @param levels the newest level that each node knows, for all nodes that answer, and for this one
 * @param upgradeWithout the ordinals of the members that the user has confirmed to be missing
 */
record FloorRule(ClusterState state, Map<Long, Integer> levels, Set<Integer> upgradeWithout) {

  /** Why the node must wait, and what the user can do. Empty if it may go on. */
  Optional<String> reasonToWait() {
    if (state.level() >= FeatureLevel.OLDEST) {
      return Optional.empty();
    }
    return olderNodes()
        .or(this::missingNodes)
        .map(
            reason ->
                "the cluster is at feature level %d, and %s serves only from level %d on, so this node takes no part. %s (docs/operate/upgrading-older.md)"
                    .formatted(state.level(), thisRelease(), FeatureLevel.OLDEST, reason));
  }

  private Optional<String> olderNodes() {
    List<String> older =
        levels.entrySet().stream()
            .filter(node -> node.getValue() < FeatureLevel.NEWEST)
            .map(node -> label(node.getKey()) + " runs " + FeatureLevel.release(node.getValue()))
            .sorted()
            .toList();
    return older.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Older nodes are running: %s. Either start the earlier release here again, upgrade release by release, and finish each upgrade; or stop all nodes once, and start them with %s"
                .formatted(String.join(", ", older), thisRelease()));
  }

  private Optional<String> missingNodes() {
    List<NodeInfo> missing =
        state.nodes().stream()
            .filter(node -> !state.removedNodes().contains(node.id()))
            .filter(node -> !levels.containsKey(node.id()))
            .toList();
    List<Integer> ordinals = missing.stream().map(NodeInfo::ordinal).sorted().distinct().toList();
    if (hasMajority() && upgradeWithout.containsAll(ordinals)) {
      return Optional.empty();
    }
    return Optional.of(
        "It waits for %s. Start all nodes with %s, or the earlier release here again%s"
            .formatted(
                missing.stream().map(NodeInfo::label).collect(Collectors.joining(", ")),
                thisRelease(),
                hasMajority()
                    ? ". If the missing nodes can't be started, restart the others with the setting upgrade-without="
                        + ordinals.stream().map(String::valueOf).collect(Collectors.joining(","))
                    : ""));
  }

  private boolean hasMajority() {
    List<Long> voters = state.shard(ShardDescriptor.META).orElseThrow().votingNodes();
    return voters.stream().filter(levels::containsKey).count() > voters.size() / 2;
  }

  private String label(long node) {
    return state.node(node).map(NodeInfo::label).orElse("node " + PeerIdentity.name(node));
  }

  private static String thisRelease() {
    return FeatureLevel.release(FeatureLevel.NEWEST);
  }
}
