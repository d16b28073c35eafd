package dev.kvorum.kvnode.cli.shell;

import dev.kvorum.client.Replicas;
import java.util.Locale;

/** How many replicas of a leaderless keyspace have to take part in a request. */
public enum ReplicaCount {
  ONE,
  QUORUM;

  public Replicas replicas() {
    return this == ONE ? Replicas.ONE : Replicas.QUORUM;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
