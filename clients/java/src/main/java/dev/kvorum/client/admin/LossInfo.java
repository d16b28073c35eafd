package dev.kvorum.client.admin;

import java.util.List;

/**
 * The shards of a keyspace that have lost their majority: {@code GET /admin/keyspaces/NAME/lost}.
 *
 * @param id of the keyspace
 * @param closed whether it is dropped, or a drop or a replacement waits
 * @param nodes the silent ones that had replicas of them
 * @param otherKeyspaces that have lost shards with these nodes, too
 */
public record LossInfo(
    String id,
    String name,
    boolean closed,
    List<Shard> shards,
    List<Node> nodes,
    List<String> otherKeyspaces) {
  LossInfo(JsonMembers json) {
    this(
        json.text("id"),
        json.text("name"),
        json.flag("closed"),
        json.list("shards", Shard::new),
        json.list("nodes", Node::new),
        json.texts("otherKeyspaces"));
  }

  /**
   * @param phase {@code lost} once it is fenced, then {@code replacing}
   * @param copies the names of running nodes that still have a replica
   * @param damaged those whose replica can't be read
   */
  public record Shard(
      String id,
      long hashFrom,
      long hashTo,
      String phase,
      List<String> copies,
      List<String> damaged) {
    Shard(JsonMembers json) {
      this(
          json.text("id"),
          json.longValue("hashFrom"),
          json.longValue("hashTo"),
          json.text("phase"),
          json.texts("copies"),
          json.texts("damaged"));
    }
  }

  /**
   * @param mayReturn false if another node has its place, or it is given up
   */
  public record Node(String id, String name, boolean dead, boolean mayReturn) {
    Node(JsonMembers json) {
      this(json.text("id"), json.text("name"), json.flag("dead"), json.flag("mayReturn"));
    }
  }

  public List<String> shardIds() {
    return shards.stream().map(Shard::id).toList();
  }

  /** Whether a shard is lost, and nobody has asked for its successor yet. */
  public boolean needsDecision() {
    return shards.stream().anyMatch(shard -> !shard.phase().equals("replacing"));
  }
}
