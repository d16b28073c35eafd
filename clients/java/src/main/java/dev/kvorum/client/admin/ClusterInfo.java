package dev.kvorum.client.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster as one node sees it: {@code GET /admin/cluster}.
 *
 * @param version higher in a newer state
 * @param conductorHeard false if the node can't reach the coordinator; what only that one knows is
 *     then missing
 * @param operations those that run
 * @param copies of data that take a while
 */
public record ClusterInfo(
    String clusterId,
    long version,
    boolean conductorHeard,
    List<Node> nodes,
    List<String> leaderZones,
    Optional<Topology> topology,
    Optional<Survival> survives,
    List<KeyspaceInfo> keyspaces,
    List<Shard> shards,
    List<OperationInfo> operations,
    List<OperationInfo.Waiting> waiting,
    List<Copy> copies,
    Optional<Permit> permit,
    Optional<ComparisonInfo> comparison) {

  ClusterInfo(JsonMembers json) {
    this(
        json.text("clusterId"),
        json.longValue("version"),
        json.flag("conductorHeard"),
        json.list("nodes", Node::new),
        json.texts("leaderZones"),
        json.optional("topology", Topology::new),
        json.optional("survives", Survival::new),
        json.list("keyspaces", KeyspaceInfo::new),
        json.list("shards", Shard::new),
        json.list("operations", OperationInfo::new),
        json.list("waiting", OperationInfo.Waiting::new),
        json.optionalList("copies", Copy::new).orElse(List.of()),
        json.optional("permit", Permit::new),
        json.optional("comparison", ComparisonInfo::new));
  }

  public Optional<Node> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  public Optional<KeyspaceInfo> keyspace(String name) {
    return keyspaces.stream().filter(keyspace -> keyspace.name().equals(name)).findFirst();
  }

  /** What the copies of some kinds say. */
  public List<String> copyTexts(String... kinds) {
    return copies.stream()
        .filter(copy -> List.of(kinds).contains(copy.kind()))
        .map(Copy::text)
        .toList();
  }

  /**
   * The progress of a node's rebuild, or of all that a resharding, a backup or a restore copies in
   * one keyspace.
   *
   * @param bytesLeft an estimate; 0 also if it is unknown
   * @param text all of it, for people
   */
  public record Copy(
      String kind,
      String keyspace,
      List<String> shards,
      List<String> nodes,
      long bytesDone,
      long bytesLeft,
      Optional<Long> millisLeft,
      String text) {

    Copy(JsonMembers json) {
      this(
          json.text("kind"),
          json.text("keyspace"),
          json.texts("shards"),
          json.texts("nodes"),
          json.longValue("bytesDone"),
          json.longValue("bytesLeft"),
          json.optionalLong("millisLeft"),
          json.text("text"));
    }
  }

  /**
   * A member of the cluster. The figures of its disk and {@code replicasMax} are empty if the
   * coordinator has no report of it.
   *
   * @param shouldNotLead the reason
   */
  public record Node(
      String id,
      int ordinal,
      String address,
      String zone,
      String state,
      boolean reachable,
      int replicas,
      int leaders,
      Optional<Long> majorityRoundTripMicros,
      Optional<String> shouldNotLead,
      Optional<Long> diskBytes,
      Optional<Long> diskFreeBytes,
      Optional<Boolean> diskFull,
      Optional<Integer> replicasMax) {

    Node(JsonMembers json) {
      this(
          json.text("id"),
          json.intValue("ordinal"),
          json.text("address"),
          json.text("zone"),
          json.text("state"),
          json.flag("reachable"),
          json.intValue("replicas"),
          json.intValue("leaders"),
          json.optionalLong("majorityRoundTripMicros"),
          json.optionalText("shouldNotLead"),
          json.optionalLong("diskBytes"),
          json.optionalLong("diskFreeBytes"),
          json.optionalFlag("diskFull"),
          json.optionalInt("replicasMax"));
    }

    public boolean isDraining() {
      return state.endsWith("draining");
    }

    public boolean isDead() {
      return state.startsWith("dead");
    }
  }

  /**
   * @param keyspace "" for the meta shard
   */
  public record Shard(
      String id,
      String keyspace,
      long hashFrom,
      long hashTo,
      long epoch,
      Optional<String> mode,
      String phase,
      String change,
      Optional<String> leaderNode,
      List<Replica> replicas) {

    Shard(JsonMembers json) {
      this(
          json.text("id"),
          json.text("keyspace"),
          json.longValue("hashFrom"),
          json.longValue("hashTo"),
          json.longValue("epoch"),
          json.optionalText("mode"),
          json.text("phase"),
          json.text("change"),
          json.optionalText("leaderNode"),
          json.list("replicas", Replica::new));
    }

    public boolean isLeaderless() {
      return mode.equals(Optional.of("leaderless"));
    }
  }

  /**
   * @param heard whether its leader hears it; empty if the coordinator has no report of it
   * @param lag in entries
   */
  public record Replica(
      String replica,
      String node,
      String standing,
      Optional<Boolean> suspect,
      Optional<Boolean> heard,
      Optional<Long> lag,
      Optional<Boolean> adopting) {

    Replica(JsonMembers json) {
      this(
          json.text("replica"),
          json.text("node"),
          json.text("standing"),
          json.optionalFlag("suspect"),
          json.optionalFlag("heard"),
          json.optionalLong("lag"),
          json.optionalFlag("adopting"));
    }

    public boolean isVoter() {
      return standing.equals("voter");
    }

    /** Whether its leader reports that it doesn't hear it. */
    public boolean isSilent() {
      return !heard.orElse(true);
    }
  }

  /**
   * @param machines the zone of each, or ""
   */
  public record Topology(Map<String, String> machines, boolean spreadOverZones) {
    Topology(JsonMembers json) {
      this(json.textsByName("machines"), json.flag("spreadOverZones"));
    }
  }

  /**
   * The largest single failure after which every shard keeps a majority.
   *
   * @param failure {@code nothing}, {@code node}, {@code machine} or {@code zone}
   * @param limit why it is no more
   */
  public record Survival(String failure, String limit) {
    Survival(JsonMembers json) {
      this(json.text("failure"), json.text("limit"));
    }
  }

  /** The node that may be stopped now. */
  public record Permit(String node, long untilMillis) {

    Permit(JsonMembers json) {
      this(json.text("node"), json.longValue("untilMillis"));
    }
  }
}
