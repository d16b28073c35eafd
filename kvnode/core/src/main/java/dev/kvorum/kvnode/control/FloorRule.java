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
 * @param isMarked whether this node has gone on before, so that older releases refuse its disk
 */
record FloorRule(
    ClusterState state, Map<Long, Integer> levels, Set<Integer> upgradeWithout, boolean isMarked) {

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
            "Older nodes are running: %s. Stop all nodes once, and start them with %s%s"
                .formatted(String.join(", ", older), thisRelease(), wayBack()));
  }

  private Optional<String> missingNodes() {
    List<NodeInfo> missing =
        state.nodes().stream()
            .filter(node -> !state.removedNodes().contains(node.id()))
            .filter(node -> !levels.containsKey(node.id()) && !isReplaced(node))
            .toList();
    List<Integer> ordinals = missing.stream().map(NodeInfo::ordinal).sorted().distinct().toList();
    if (hasMajority() && upgradeWithout.containsAll(ordinals)) {
      return Optional.empty();
    }
    return Optional.of(
        "It waits for %s. Start all nodes with %s%s%s"
            .formatted(
                missing.stream().map(NodeInfo::label).collect(Collectors.joining(", ")),
                thisRelease(),
                wayBack(),
                hasMajority()
                    ? ". If the missing nodes can't be started, restart the others with the setting upgrade-without="
                        + ordinals.stream().map(String::valueOf).collect(Collectors.joining(","))
                    : ""));
  }

  /** A member can't be running if its successor answers at its address. */
  private boolean isReplaced(NodeInfo member) {
    return state
        .successors(member)
        .anyMatch(
            other -> other.address().equals(member.address()) && levels.containsKey(other.id()));
  }

  private String wayBack() {
    return isMarked
        ? ""
        : ". Or start the earlier release here again, upgrade release by release, and finish each upgrade";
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
