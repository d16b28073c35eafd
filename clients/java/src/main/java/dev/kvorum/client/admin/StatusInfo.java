package dev.kvorum.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one node knows of itself and of its shards: {@code GET /admin/status}.
 *
 * @param clusterId empty until the node belongs to a cluster
 * @param replicasMax how many replicas its heap holds
 */
public record StatusInfo(
    Optional<String> clusterId,
    String nodeId,
    String name,
    String phase,
    String detail,
    String version,
    Storage storage,
    List<Node> nodes,
    List<Shard> shards,
    Optional<Integer> replicasMax,
    Security security) {

  StatusInfo(JsonMembers json) {
    this(
        json.optionalText("clusterId"),
        json.text("nodeId"),
        json.text("name"),
        json.text("phase"),
        json.text("detail"),
        json.text("version"),
        new Storage(json.object("storage")),
        json.list("nodes", Node::new),
        json.list("shards", Shard::new),
        json.optionalInt("replicasMax"),
        new Security(json.object("security")));
  }

  /**
   * @throws IllegalArgumentException if it isn't a node's status
   */
  public static StatusInfo of(JsonNode json) {
    StatusInfo status = new StatusInfo(new JsonMembers(json));
    if (status.nodeId.isEmpty() || status.phase.isEmpty()) {
      throw new IllegalArgumentException("this is not the admin port of a Kvorum node");
    }
    return status;
  }

  public boolean isReady() {
    return phase.equals("ready");
  }

  public boolean isWaitingToJoin() {
    return phase.equals("waiting-to-join");
  }

  /**
   * @param empty whether the disk has no data of any cluster
   */
  public record Storage(
      String engine,
      String sync,
      long walBytes,
      long freeBytes,
      long sizeBytes,
      boolean empty,
      boolean writable) {

    Storage(JsonMembers json) {
      this(
          json.text("engine"),
          json.text("sync"),
          json.longValue("walBytes"),
          json.longValue("freeBytes"),
          json.longValue("sizeBytes"),
          json.flag("empty"),
          json.optionalFlag("writable").orElse(true));
    }
  }

  public record Node(String id, int ordinal, String address, boolean reachable) {

    Node(JsonMembers json) {
      this(json.text("id"), json.intValue("ordinal"), json.text("address"), json.flag("reachable"));
    }
  }

  /**
   * @param keyspace "" for the meta shard
   * @param local this node's replica
   * @param lagByNode on the leader: the entries that each replica lacks, of those that it hears
   */
  public record Shard(
      String id,
      String keyspace,
      long hashFrom,
      long hashTo,
      long epoch,
      Optional<String> mode,
      Optional<String> leaderNode,
      List<String> nodes,
      Optional<Replica> local,
      Map<String, Long> lagByNode,
      Optional<Integer> spareVoters) {

    Shard(JsonMembers json) {
      this(
          json.text("id"),
          json.text("keyspace"),
          json.longValue("hashFrom"),
          json.longValue("hashTo"),
          json.longValue("epoch"),
          json.optionalText("mode"),
          json.optionalText("leaderNode"),
          json.texts("nodes"),
          json.optional("local", Replica::new),
          json.longsByName("lagByNode"),
          json.optionalInt("spareVoters"));
    }

    public boolean isLeaderless() {
      return mode.equals(Optional.of("leaderless"));
    }
  }

  /**
   * @param sweep only in a leaderless shard
   */
  public record Replica(
      Optional<Sweep> sweep,
      String replica,
      String role,
      long term,
      long commit,
      long applied,
      long last,
      long logBytes,
      long engineBytes,
      int queued,
      boolean quiet) {

    Replica(JsonMembers json) {
      this(
          json.optional("sweep", Sweep::new),
          json.text("replica"),
          json.text("role"),
          json.longValue("term"),
          json.longValue("commit"),
          json.longValue("applied"),
          json.longValue("last"),
          json.longValue("logBytes"),
          json.longValue("engineBytes"),
          json.intValue("queued"),
          json.flag("quiet"));
    }
  }

  /**
   * @param current whether the replica has caught up since it last missed writes
   * @param ageMs since it was compared with all others; empty if it wasn't since its start
   */
  public record Sweep(boolean current, Optional<Long> ageMs, long deletions) {

    Sweep(JsonMembers json) {
      this(json.flag("current"), json.optionalLong("ageMs"), json.longValue("deletions"));
    }
  }

  public record Security(
      String tlsNodes,
      String tlsClients,
      String access,
      Optional<Certificate> certificate,
      Optional<String> certificateProblem) {

    Security(JsonMembers json) {
      this(
          json.text("tlsNodes"),
          json.text("tlsClients"),
          json.text("access"),
          json.optional("certificate", Certificate::new),
          json.optionalText("certificateProblem"));
    }
  }

  public record Certificate(String serial, String notAfter) {

    Certificate(JsonMembers json) {
      this(json.text("serial"), json.text("notAfter"));
    }
  }
}
