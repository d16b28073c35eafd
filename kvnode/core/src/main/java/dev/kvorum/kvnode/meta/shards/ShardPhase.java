package dev.kvorum.kvnode.meta.shards;

/** The phase in the life of a shard. */
public enum ShardPhase {
  /**
   * The child of a split that isn't reached: no request goes to it, and only the split itself opens
   * it.
   */
  PLANNED,

  /**
   * New, with its keyspace or for a lost shard: its replicas begin its group, and no request goes
   * to it. Only in this phase may a replica do so without having been part of the group before
   * (safety rule A3).
   */
  FOUNDING,
  /** Serves its range. */
  ACTIVE,
  /** Its absorption is decided: it owns its range until that is reached, and never serves again. */
  FROZEN,
  /** Another shard owns its range; its data stays until every replica there has taken it over. */
  ABSORBED,
  /** Fenced by an administrator: it owns its range, has no replicas, and serves nothing. */
  LOST,
  /** As {@link #LOST}, until a new shard is founded in its place. */
  REPLACING;

  public boolean isFenced() {
    return this == LOST || this == REPLACING;
  }

  /** Whether the shard owns its range. */
  public boolean owns() {
    return this == ACTIVE || this == FROZEN || isFenced();
  }
}
