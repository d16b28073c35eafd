package dev.kvorum.client;

/** How many replicas of a leaderless keyspace must answer. */
public enum Replicas {
  /** One: it works without a majority, and reads may miss writes. */
  ONE,
  /** A majority. This is the default. */
  QUORUM
}
