package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.ObservedState.Cluster;
import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.ObservedState.NodeStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Derives the planner's input from {@code GET /admin/status} and {@code GET /admin/cluster}. */
public final class ClusterResponse {

  /** Entries that a replica may lack under load. With more, its node counts as lagging. */
  private static final long LAG_MAX = 1_000;

  private static final String KEYSPACE = "default";

  private ClusterResponse() {}

  public static NodeStatus nodeStatus(StatusInfo status) {
    return new NodeStatus(
        status.nodeId(),
        status.isWaitingToJoin() && status.storage().empty(),
        status.clusterId(),
        status.replicasMax().map(OptionalInt::of).orElse(OptionalInt.empty()),
        status.detail());
  }

  /**
   * @param name of the cluster, the prefix of its pods' names
   */
  public static Cluster cluster(String name, ClusterInfo info) {
    Set<String> behind = behind(info);
    List<Member> members = info.nodes().stream().map(node -> member(node, behind)).toList();
    Map<String, String> pods = new HashMap<>();
    members.forEach(member -> pods.put(member.id(), ObjectNames.pod(name, member.ordinal())));
    Optional<KeyspaceInfo> keyspace = info.keyspace(KEYSPACE);
    return new Cluster(
        members,
        keyspace.map(KeyspaceInfo::shardsWanted).orElse(0),
        keyspace.map(KeyspaceInfo::replicationFactor).orElse(0),
        keyspace.map(KeyspaceInfo::replicationPending).orElse(0),
        keyspace.map(KeyspaceInfo::engine).orElse(""),
        info.conductorHeard(),
        isWhole(info),
        info.permit().map(ClusterInfo.Permit::node),
        info.operations().stream().map(operation -> operation(operation, pods)).toList(),
        info.operations().stream().anyMatch(OperationInfo::isReshard),
        info.waiting().stream().map(OperationInfo.Waiting::why).toList(),
        keyspace.filter(KeyspacePhases::isRetired).isPresent());
  }

  /** How many shards the keyspace has now. */
  public static int shards(ClusterInfo info) {
    return info.keyspace(KEYSPACE).map(KeyspaceInfo::shards).orElse(0);
  }

  /**
   * Describes an operation, as in {@code move shard 3 from demo-0 to demo-2: copying}.
   *
   * @param pods names of pods by node id, since users know nodes by their pods
   */
  private static String operation(OperationInfo operation, Map<String, String> pods) {
    StringBuilder text = new StringBuilder(operation.kind());
    append(text, "keyspace", operation.keyspace());
    append(text, "shards", operation.shards().map(String::valueOf));
    append(text, "shard", operation.shard());
    append(text, "receiver", operation.receiver());
    append(text, "donor", operation.donor());
    append(text, "from", operation.from().map(node -> pods.getOrDefault(node, node)));
    append(text, "to", operation.to().map(node -> pods.getOrDefault(node, node)));
    append(text, "in place of replica", operation.replaces());
    text.append(": ").append(operation.phase());
    operation.progress().ifPresent(progress -> text.append(", ").append(progress));
    operation
        .waiting()
        .orElse(List.of())
        .forEach(each -> text.append("; waits: ").append(each.why()));
    return text.toString();
  }

  /** Each kind of operation has only some of the members. */
  private static void append(StringBuilder text, String label, Optional<String> value) {
    value.ifPresent(present -> text.append(' ').append(label).append(' ').append(present));
  }

  private static Member member(ClusterInfo.Node node, Set<String> behind) {
    return new Member(
        node.id(),
        node.ordinal(),
        node.isDraining(),
        node.isDead(),
        node.reachable(),
        node.replicas(),
        node.leaders(),
        behind.contains(node.id()));
  }

  /** Whether each shard has all its replicas, and all are heard by its leader and caught up. */
  private static boolean isWhole(ClusterInfo info) {
    for (ClusterInfo.Shard shard : info.shards()) {
      if (shard.phase().equals("absorbed")) {
        continue; // merged into another shard, which is checked itself
      }
      int voters = 0;
      for (ClusterInfo.Replica replica : shard.replicas()) {
        if (!replica.heard().orElse(false) || replica.lag().orElse(0L) > LAG_MAX) {
          return false;
        }
        voters += replica.isVoter() ? 1 : 0;
      }
      // Shard 0 belongs to no keyspace; the cluster itself keeps up its number of replicas.
      Optional<KeyspaceInfo> keyspace = info.keyspace(shard.keyspace());
      if (voters < keyspace.map(KeyspaceInfo::replicationFactor).orElse(1)) {
        return false;
      }
    }
    return true;
  }

  /** Nodes with a replica that its leader doesn't hear, or that lags. */
  private static Set<String> behind(ClusterInfo info) {
    Set<String> behind = new HashSet<>();
    for (ClusterInfo.Shard shard : info.shards()) {
      for (ClusterInfo.Replica replica : shard.replicas()) {
        if (replica.isSilent() || replica.lag().orElse(0L) > LAG_MAX) {
          behind.add(replica.node());
        }
      }
    }
    return behind;
  }
}
