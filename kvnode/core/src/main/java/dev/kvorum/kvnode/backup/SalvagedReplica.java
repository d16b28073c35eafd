package dev.kvorum.kvnode.backup;

/**
 * A leaderless replica on a salvaged disk. Manifests have it as JSON with these names.
 *
 * @param shard its version is the highest of the replica's values and deletions
 * @param forgotten the replica may have removed the deletions up to this version (safety rule L9)
 */
public record SalvagedReplica(CutShard shard, long forgotten, Condition condition) {

  /** Says what it means that the replica lacks a key. */
  public enum Condition {
    /** The replica has once compared all its keys with a majority, and all of it was read. */
    COMPLETE,

    /** As {@link #COMPLETE}, but the log of its node has lost entries. */
    LOG_DAMAGED,

    /** The replica has never finished a sweep, so it may have only a few of the shard's keys. */
    UNSWEPT,

    /** The replica was read up to the damage at most. */
    DAMAGED
  }

  /** Otherwise its shard counts as missing, although its rows are used. */
  public boolean standsForShard() {
    return condition == Condition.COMPLETE || condition == Condition.LOG_DAMAGED;
  }
}
