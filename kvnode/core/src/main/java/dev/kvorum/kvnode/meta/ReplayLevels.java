package dev.kvorum.kvnode.meta;

/**
 * The feature levels at which commands of meta have changed their effect. They matter only when a
 * node replays a stored log whose entries were committed below the floor. All replicas must compute
 * the same state from such entries, so these numbers and their branches never change.
 */
final class ReplayLevels {

  /** Below it, dropped keyspaces count towards the same limits as those in use. */
  static final int DROPPED_COUNT_APART = 3;

  /** Below it, a leaderless keyspace can't replace another one. */
  static final int LEADERLESS_SWAPS = 3;

  /** Below it, a replacement removes the replica first, and then adds a new one on its node. */
  static final int REPLACEMENTS_IN_PLACE = 4;

  /** Below it, a node that is being drained gets no new replica in place of a damaged one. */
  static final int REPAIRS_DURING_DRAINS = 5;

  /** Below it, a drop can't be taken back while the shards are being closed. */
  static final int UNDROPS_WHILE_CLOSING = 5;

  /** Below it, restores have the same limits as other new keyspaces. */
  static final int RESTORE_RESERVE = 6;

  /** Below it, a fence takes all replicas from a shard, and leaves no {@link Survivor}. */
  static final int SURVIVORS = 6;

  /** Below it, each opening raises the versions by a fixed step, however much time has passed. */
  static final int DATED_VERSIONS = 6;

  private ReplayLevels() {}
}
