package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.kvnode.control.CopySummary;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.balance.LeaderEligibility;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.status.Survival;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the cluster: the state that meta has committed, and what the coordinator observes of
 * it.
 *
 * @param observed the coordinator's view; without it, this node's own view is used
 */
record ClusterJson(ClusterState state, Optional<ObservedCluster> observed, NodeStatus here) {
  static List<OperationInfo.Waiting> waiting(List<BlockedOperation> waiting) {
    return waiting.stream()
        .map(
            each ->
                new OperationInfo.Waiting(
                    each.why(), each.shards().stream().map(Labels::id).toList()))
        .toList();
  }

  ClusterInfo whole(boolean onKubernetes, ComparisonInfo comparison) {
    Survival survival =
        observed
            .map(seen -> Survival.of(state, this::isReachable, seen::isCaughtUp, onKubernetes))
            .orElseGet(() -> Survival.withoutCoordinator(state, this::isReachable));
    return new ClusterInfo(
        state.clusterId().toString(),
        state.version(),
        observed.isPresent(),
        state.nodes().stream().map(this::node).toList(),
        state.leaderZones(),
        Optional.of(TopologyJson.of(state)),
        Optional.of(new ClusterInfo.Survival(Labels.word(survival.failure()), survival.limit())),
        KeyspaceJson.all(state, observed),
        state.shards().stream().map(this::shard).toList(),
        OperationJson.running(state, observed),
        waiting(observed.map(ObservedCluster::waiting).orElse(List.of())),
        CopySummary.allOf(state, observed).stream().map(this::copy).toList(),
        state
            .permit()
            .map(permit -> new ClusterInfo.Permit(Labels.id(permit.node()), permit.untilMillis())),
        Optional.of(comparison));
  }

  private ClusterInfo.Copy copy(CopySummary copy) {
    return new ClusterInfo.Copy(
        Labels.word(copy.kind()),
        copy.keyspace(),
        copy.shards().stream().map(Labels::id).toList(),
        copy.nodes().stream().map(Labels::id).toList(),
        copy.bytes().doneBytes(),
        copy.bytes().leftBytes(),
        Optional.of(copy.millisLeft()).filter(millis -> millis > 0),
        copy.text(state));
  }

  ClusterInfo.Node node(NodeInfo node) {
    long replicas =
        state.shards().stream().filter(shard -> shard.placeOn(node.id()).isPresent()).count();
    long leaders =
        state.shards().stream()
            .filter(shard -> leader(shard).filter(id -> id == node.id()).isPresent())
            .count();
    Optional<LeaderEligibility> eligibility =
        observed.stream()
            .flatMap(seen -> seen.leaderEligibility().stream())
            .filter(each -> each.node() == node.id())
            .findFirst();
    Optional<NodeCapacity> capacity =
        observed
            .map(seen -> seen.nodes().get(node.id()))
            .map(NodeSeen::capacity)
            .filter(known -> !known.equals(NodeCapacity.UNKNOWN));
    return new ClusterInfo.Node(
        Labels.id(node.id()),
        node.ordinal(),
        node.address(),
        node.zone(),
        Labels.word(node.state()),
        isReachable(node.id()),
        (int) replicas,
        (int) leaders,
        eligibility.map(LeaderEligibility::majorityMicros).filter(micros -> micros > 0),
        eligibility.map(LeaderEligibility::objection).filter(why -> !why.isEmpty()),
        capacity.map(NodeCapacity::diskBytes),
        capacity.map(NodeCapacity::freeBytes),
        capacity.map(NodeCapacity::diskFull),
        capacity.map(NodeCapacity::replicasMax));
  }

  private boolean isReachable(long node) {
    return observed
        .flatMap(seen -> Optional.ofNullable(seen.nodes().get(node)))
        .map(NodeSeen::reachable)
        .orElseGet(
            () ->
                here.nodes().stream()
                    .filter(known -> known.id() == node)
                    .anyMatch(NodeControl.Node::reachable));
  }

  private ClusterInfo.Shard shard(ShardDescriptor shard) {
    return new ClusterInfo.Shard(
        Labels.id(shard.id()),
        shard.keyspace(),
        shard.range().from(),
        shard.range().to(),
        shard.epoch(),
        Optional.of("leaderless").filter(_ -> state.isLeaderless(shard)),
        Labels.word(shard.phase()),
        Labels.change(shard.change()),
        leader(shard).map(Labels::id),
        shard.replicas().stream().map(place -> replica(shard, place)).toList());
  }

  private ClusterInfo.Replica replica(ShardDescriptor shard, Placement place) {
    Optional<ReplicaSummary> seen =
        observed
            .map(all -> all.shards().get(shard.id()))
            .map(sight -> sight.replicas().get(place.replica()));
    return new ClusterInfo.Replica(
        Labels.id(place.replica()),
        Labels.id(place.node()),
        Labels.word(place.standing()),
        Optional.of(true).filter(_ -> shard.isSuspect(place.node())),
        seen.map(ReplicaSummary::heard),
        seen.map(ReplicaSummary::lag).or(() -> lagHere(shard, place.node())),
        seen.map(ReplicaSummary::adopting));
  }

  private Optional<Long> leader(ShardDescriptor shard) {
    return observed
        .flatMap(seen -> Optional.ofNullable(seen.shards().get(shard.id())))
        .map(ObservedCluster.ShardSummary::leader)
        .filter(node -> node != ShardSeen.NO_LEADER)
        .or(() -> here(shard).flatMap(ShardStatus::leaderNode));
  }

  private Optional<Long> lagHere(ShardDescriptor shard, long node) {
    return here(shard).map(ShardStatus::lagByNode).map((Map<Long, Long> lags) -> lags.get(node));
  }

  private Optional<ShardStatus> here(ShardDescriptor shard) {
    return here.shards().stream().filter(known -> known.id() == shard.id()).findFirst();
  }
}
