package dev.kvorum.kvnode.meta;

/** How the replicas of a keyspace's shards agree. */
public enum KeyspaceMode {
  /** A leader orders the writes of each shard. */
  RAFT,
  /** Any node writes to a majority of the replicas itself; the newest version of a key stays. */
  LEADERLESS
}
