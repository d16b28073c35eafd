package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.NodeCapacity;
import dev.kvorum.kvnode.meta.NodeInfo;
import dev.kvorum.kvnode.meta.Placement;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.meta.Survival;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.balance.LeaderEligibility;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster as JSON: the state that meta has committed, and what the coordinator observes of it.
 * Members are added, never renamed or removed; unknown ones are left out.
 */
final class ClusterJson {

  private final ClusterState state;
  private final Optional<ObservedCluster> observed;
  private final NodeStatus here;

  private ClusterJson(ClusterState state, Optional<ObservedCluster> observed, NodeStatus here) {
    this.state = state;
    this.observed = observed;
    this.here = here;
  }

  /**
   * @param observed the coordinator's view; without it, this node's own view is used
   */
  static ObjectNode of(
      ClusterState state,
      Optional<ObservedCluster> observed,
      NodeStatus here,
      boolean onKubernetes) {
    return new ClusterJson(state, observed, here).whole(onKubernetes);
  }

  static ObjectNode node(
      long id, ClusterState state, Optional<ObservedCluster> observed, NodeStatus here) {
    return new ClusterJson(state, observed, here).node(state.node(id).orElseThrow());
  }

  static ArrayNode waiting(List<BlockedOperation> waiting) {
    ArrayNode to = Json.array();
    for (BlockedOperation each : waiting) {
      ObjectNode json = to.addObject().put("why", each.why());
      ArrayNode shards = json.putArray("shards");
      each.shards().forEach(shard -> shards.add(Labels.id(shard)));
    }
    return to;
  }

  static ObjectNode leaderZones(ClusterState state) {
    ObjectNode json = Json.object();
    state.leaderZones().forEach(json.putArray("zones")::add);
    return json;
  }

  private ObjectNode whole(boolean onKubernetes) {
    ObjectNode json = Json.object();
    json.put("clusterId", state.clusterId().toString());
    json.put("version", state.version());
    json.put("conductorHeard", observed.isPresent());
    ArrayNode nodes = json.putArray("nodes");
    state.nodes().forEach(node -> nodes.add(node(node)));
    state.leaderZones().forEach(json.putArray("leaderZones")::add);
    json.set("topology", TopologyJson.of(state));
    Survival survival =
        observed
            .map(seen -> Survival.of(state, this::isReachable, seen::isCaughtUp, onKubernetes))
            .orElseGet(() -> Survival.withoutCoordinator(state, this::isReachable));
    json.putObject("survives")
        .put("failure", Labels.word(survival.failure()))
        .put("limit", survival.limit());
    ArrayNode keyspaces = json.putArray("keyspaces");
    state
        .keyspaces()
        .forEach(keyspace -> keyspaces.add(KeyspaceJson.of(keyspace, state, observed)));
    ArrayNode shards = json.putArray("shards");
    state.shards().forEach(shard -> shards.add(shard(shard)));
    json.set("operations", OperationJson.running(state, observed));
    json.set("waiting", waiting(observed.map(ObservedCluster::waiting).orElse(List.of())));
    state
        .permit()
        .ifPresent(
            permit ->
                json.putObject("permit")
                    .put("node", Labels.id(permit.node()))
                    .put("untilMillis", permit.untilMillis()));
    return json;
  }

  private ObjectNode node(NodeInfo node) {
    long replicas =
        state.shards().stream().filter(shard -> shard.placeOn(node.id()).isPresent()).count();
    long leaders =
        state.shards().stream()
            .filter(shard -> leader(shard).filter(id -> id == node.id()).isPresent())
            .count();
    ObjectNode json =
        Json.object()
            .put("id", Labels.id(node.id()))
            .put("ordinal", node.ordinal())
            .put("address", node.address())
            .put("zone", node.zone())
            .put("state", Labels.word(node.state()))
            .put("reachable", isReachable(node.id()))
            .put("replicas", replicas)
            .put("leaders", leaders);
    observed.stream()
        .flatMap(seen -> seen.leaderEligibility().stream())
        .filter(eligibility -> eligibility.node() == node.id())
        .forEach(eligibility -> put(eligibility, json));
    observed
        .map(seen -> seen.nodes().get(node.id()))
        .map(NodeSeen::capacity)
        .filter(capacity -> !capacity.equals(NodeCapacity.UNKNOWN))
        .ifPresent(capacity -> put(capacity, json));
    return json;
  }

  private static void put(NodeCapacity capacity, ObjectNode node) {
    node.put("diskBytes", capacity.diskBytes())
        .put("diskFreeBytes", capacity.freeBytes())
        .put("diskFull", capacity.diskFull())
        .put("replicasMax", capacity.replicasMax());
  }

  private static void put(LeaderEligibility eligibility, ObjectNode node) {
    if (eligibility.majorityMicros() > 0) {
      node.put("majorityRoundTripMicros", eligibility.majorityMicros());
    }
    if (!eligibility.objection().isEmpty()) {
      node.put("shouldNotLead", eligibility.objection());
    }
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

  private ObjectNode shard(ShardDescriptor shard) {
    ObjectNode json = Json.object();
    json.put("id", Labels.id(shard.id()));
    json.put("keyspace", shard.keyspace());
    json.put("hashFrom", shard.range().from());
    json.put("hashTo", shard.range().to());
    json.put("epoch", shard.epoch());
    if (state.isLeaderless(shard)) {
      json.put("mode", Labels.word(KeyspaceMode.LEADERLESS));
    }
    json.put("phase", Labels.word(shard.phase()));
    json.put("change", Labels.change(shard.change()));
    leader(shard).ifPresent(node -> json.put("leaderNode", Labels.id(node)));
    ArrayNode replicas = json.putArray("replicas");
    shard.replicas().forEach(place -> replicas.add(replica(shard, place)));
    return json;
  }

  private ObjectNode replica(ShardDescriptor shard, Placement place) {
    ObjectNode json =
        Json.object()
            .put("replica", Labels.id(place.replica()))
            .put("node", Labels.id(place.node()))
            .put("standing", Labels.word(place.standing()));
    if (shard.isSuspect(place.node())) {
      json.put("suspect", true);
    }
    Optional<ObservedCluster.ReplicaSummary> seen =
        observed
            .flatMap(all -> Optional.ofNullable(all.shards().get(shard.id())))
            .flatMap(sight -> Optional.ofNullable(sight.replicas().get(place.replica())));
    if (seen.isPresent()) {
      json.put("heard", seen.get().heard());
      json.put("lag", seen.get().lag());
      json.put("adopting", seen.get().adopting());
    } else {
      lagHere(shard, place.node()).ifPresent(lag -> json.put("lag", lag));
    }
    return json;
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
