package dev.kvorum.client.admin;

/** The id of a node that has left the cluster. */
public record RemovedNode(String removed) {
  RemovedNode(JsonMembers json) {
    this(json.text("removed"));
  }
}
