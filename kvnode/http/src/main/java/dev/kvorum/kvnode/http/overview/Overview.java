package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.balance.KeyspaceSize;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.RefusedCopy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The cluster after one round of questions. Pure.
 *
 * @param observed the coordinator's view, if it came in time
 * @param self the node that asked
 * @param nodes by ordinal
 * @param shards meta first, then by keyspace and hash
 */
record Overview(
    ClusterState state,
    Optional<ObservedCluster> observed,
    OverviewNode self,
    List<OverviewNode> nodes,
    List<OverviewShard> shards) {

  static Overview of(
      ClusterState state, Optional<ObservedCluster> observed, long self, List<OverviewNode> nodes) {
    Map<Long, OverviewNode> byId =
        nodes.stream().collect(Collectors.toMap(OverviewNode::id, node -> node));
    List<String> keyspaces = state.keyspaces().stream().map(Keyspace::name).toList();
    return new Overview(
        state,
        observed,
        Objects.requireNonNull(byId.get(self)),
        nodes.stream().sorted(Comparator.comparingInt(node -> node.info().ordinal())).toList(),
        state.shards().stream()
            .sorted(
                Comparator.comparingInt(
                        (ShardDescriptor shard) -> keyspaces.indexOf(shard.keyspace()))
                    .thenComparingLong(shard -> shard.range().from()))
            .map(shard -> new ShardReports(shard, state.isLeaderless(shard), byId))
            .map(ShardReports::merge)
            .toList());
  }

  /**
   * Whether a node is silent and not given up, and no other one knows that it runs or has taken its
   * place.
   */
  boolean isDown(OverviewNode node) {
    return node.isSilent()
        && refusedCopyOf(node).filter(copy -> !copy.isClone()).isEmpty()
        && !(node.info().state().isDead() && !ShardLoss.mayReturn(state, node.info()))
        && !node.healthOrSound().isStarved()
        && nodes.stream()
            .noneMatch(
                other ->
                    isLinkBroken(other, node)
                        || !other.isSilent()
                            && other.info().address().equals(node.info().address()));
  }

  /**
   * Whether a node can't reach another one that runs. A node's own verdict is not enough. It stays
   * for some seconds after the link works again or the other node has died, so that leaders don't
   * move to and fro. It may also rest on the last report of a third node that has died since.
   */
  boolean isLinkBroken(OverviewNode from, OverviewNode to) {
    NodeHealth health = from.healthOrSound();
    return health.cutOffFrom().contains(to.id())
        && !health.reached().contains(to.id())
        && (!to.isSilent() || nodes.stream().anyMatch(witness -> witness.hears(to.id())));
  }

  /** The copy of a node's disk that another node has refused, with its original if one has run. */
  Optional<RefusedCopy> refusedCopyOf(OverviewNode node) {
    return nodes.stream()
        .flatMap(other -> other.status().stream())
        .flatMap(status -> status.refusedCopies().stream())
        .filter(copy -> copy.node() == node.id())
        .max(Comparator.comparing(RefusedCopy::isClone));
  }

  /** Those that own keys, and meta. */
  List<OverviewShard> servingShards() {
    return shards.stream().filter(shard -> shard.descriptor().phase().owns()).toList();
  }

  /**
   * The sizes that count towards quotas, by the keyspace's name. They come from the nodes' own
   * answers, so they are known without a coordinator too.
   */
  Map<String, Long> bytesByKeyspace() {
    Map<Long, OverviewShard> byId =
        shards.stream().collect(Collectors.toMap(OverviewShard::id, shard -> shard));
    Map<String, Long> sizes = new HashMap<>();
    for (Keyspace keyspace : state.keyspaces()) {
      KeyspaceSize size =
          KeyspaceSize.of(
              state,
              keyspace,
              (shard, place) -> sizeOf(Objects.requireNonNull(byId.get(shard.id())), place));
      sizes.put(keyspace.name(), size.bytes());
    }
    return sizes;
  }

  private Optional<KeyspaceSize.Report> sizeOf(OverviewShard shard, Placement place) {
    boolean isAdopting =
        observed
            .flatMap(seen -> seen.replica(shard.descriptor(), place))
            .filter(ObservedCluster.ReplicaSummary::adopting)
            .isPresent();
    return shard.replicas().stream()
        .filter(replica -> replica.node() == place.node())
        .flatMap(replica -> replica.bytes().stream())
        .findFirst()
        .map(bytes -> new KeyspaceSize.Report(bytes, isAdopting));
  }

  /** The shards whose replica on a node matches. */
  List<OverviewShard> shardsOn(OverviewNode node, Predicate<OverviewShard.Replica> isMeant) {
    return shards.stream()
        .filter(
            shard ->
                shard.replicas().stream()
                    .anyMatch(each -> each.node() == node.id() && isMeant.test(each)))
        .toList();
  }

  /** The nodes with a matching replica of any of some shards. */
  List<OverviewNode> nodesOf(List<OverviewShard> some, Predicate<OverviewShard.Replica> isMeant) {
    Set<Long> ids =
        some.stream()
            .flatMap(shard -> shard.replicas().stream())
            .filter(isMeant)
            .map(OverviewShard.Replica::node)
            .collect(Collectors.toSet());
    return nodes.stream().filter(node -> ids.contains(node.id())).toList();
  }
}
