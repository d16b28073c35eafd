package dev.kvorum.kvnode.cli.shell;

import java.util.Locale;

/** How many replicas of a leaderless keyspace have to take part in a request. */
public enum ReplicaCount {
  ONE,
  QUORUM;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
