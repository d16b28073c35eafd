package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/** How the replicas of a keyspace agree; docs/develop/leaderless.md compares the modes. */
public enum KeyspaceMode {
  @JsonProperty("raft")
  RAFT("raft"),
  @JsonProperty("leaderless")
  LEADERLESS("leaderless");

  private final String name;

  KeyspaceMode(String name) {
    this.name = name;
  }

  /** The name in the spec and on the nodes' admin port. */
  public String text() {
    return name;
  }
}
