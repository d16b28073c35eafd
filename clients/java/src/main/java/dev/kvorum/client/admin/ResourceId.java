package dev.kvorum.client.admin;

/** An answer that has only the id of a keyspace or of the cluster. */
public record ResourceId(String id) {
  ResourceId(JsonMembers json) {
    this(json.text("id"));
  }
}
