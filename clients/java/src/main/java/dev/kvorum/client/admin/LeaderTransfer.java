package dev.kvorum.client.admin;

/** A transfer of leadership that has begun. */
public record LeaderTransfer(String shard, String toNode) {
  LeaderTransfer(JsonMembers json) {
    this(json.text("shard"), json.text("toNode"));
  }
}
