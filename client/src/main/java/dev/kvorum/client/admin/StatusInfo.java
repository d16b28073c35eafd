package dev.kvorum.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one node knows of itself and of its shards: {@code GET /admin/status}.
 *
 * @param clusterId empty until the node belongs to a cluster
 * @param replicasMax how many replicas its heap holds; nodes before 0.3.0 don't say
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

  /**
   * @throws IllegalArgumentException if it isn't a node's status
   */
  public static StatusInfo of(JsonNode json) {
    StatusInfo status = AdminJson.read(json, StatusInfo.class);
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
   * @param sizeBytes 0 from nodes of 0.1.0
   * @param empty whether the disk has no data of any cluster
   */
  public record Storage(
      String engine,
      String sync,
      long walBytes,
      long freeBytes,
      long sizeBytes,
      boolean empty,
      boolean writable) {}

  public record Node(String id, int ordinal, String address, boolean reachable) {}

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
      String mode,
      Optional<String> leaderNode,
      List<String> nodes,
      Optional<Replica> local,
      Map<String, Long> lagByNode,
      Optional<Integer> spareVoters) {

    public boolean isLeaderless() {
      return mode.equals("leaderless");
    }
  }

  /**
   * @param sweep only in a leaderless shard
   */
  public record Replica(
      String replica,
      String role,
      long term,
      long commit,
      long applied,
      long last,
      long logBytes,
      long engineBytes,
      int queued,
      boolean quiet,
      Optional<Sweep> sweep) {}

  /**
   * @param current whether the replica has caught up since it last missed writes
   * @param ageMs since it was compared with all others; empty if it wasn't since its start
   */
  public record Sweep(boolean current, Optional<Long> ageMs, long deletions) {}

  /** Nodes of 0.1.0 send none of this. */
  public record Security(
      String tlsNodes,
      String tlsClients,
      String access,
      Optional<Certificate> certificate,
      Optional<String> certificateProblem) {}

  public record Certificate(String serial, String notAfter) {}
}
