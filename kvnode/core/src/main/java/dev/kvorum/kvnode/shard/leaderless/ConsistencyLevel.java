package dev.kvorum.kvnode.shard.leaderless;

/** How many replicas a client waits for. */
enum ConsistencyLevel {
  ONE,
  /** A majority of the voters. */
  QUORUM;

  int of(ReplicaNodes nodes) {
    return switch (this) {
      case ONE -> 1;
      case QUORUM -> nodes.majority();
    };
  }
}
