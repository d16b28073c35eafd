package dev.kvorum.kvnode.sim;

import java.util.Optional;

/**
 * What a run may have besides its faults. Each feature is drawn from a random stream of its own, so
 * any two meet in some seeds, and a new one leaves the others as they were.
 */
public enum Feature {
  /** An administrator reshards, drains nodes and moves replicas. Only the kind turns this on. */
  ADMINISTRATOR(0),
  /** Another node joins. */
  JOINING_NODE(3, ADMINISTRATOR),
  /** Nodes begin with the release before, and are upgraded one by one. */
  UPGRADE(4),
  /** Clients use keys with a TTL, atomic batches and groups of writes. */
  LOCKS(3),
  /** Further clients wait in line for those locks, and for changes of keys. */
  WAITERS(2, LOCKS),
  /** Keyspaces are created, dropped and brought back. */
  KEYSPACES(6),
  /** Clients watch the changes of all keys. */
  WATCHES(10),
  /** Applications add to counters as writers, and delete ranges. */
  WRITERS(16),
  /** Clients use transactions across shards, and snapshots. Only kinds turn this on. */
  TRANSACTIONS(0),
  /** A client sends puts that keep the TTL of their keys. */
  KEPT_TTLS(3, TRANSACTIONS),
  /**
   * The history keeps values, for watches of all changes and for increments. Only kinds turn this
   * on.
   */
  FULL_HISTORY(0),

  /** Clients use a leaderless keyspace. */
  LEADERLESS(6),
  /** That keyspace is backed up. */
  LEADERLESS_BACKUPS(2, LEADERLESS),
  /** The journals of a node have so little room that they overflow. */
  SMALL_JOURNALS(2, LEADERLESS),
  /** Leaderless replicas are seldom compared, so they must catch up by their journals. */
  RARE_SWEEPS(3, LEADERLESS),
  /** Cuts are made, and backups replace a keyspace. */
  BACKUPS(16),
  /** The requests of a cut reach its shards at very different times, while leaders change. */
  LATE_HOLDS(2, BACKUPS),
  /** Shards split or merge while a cut waits for a late view. */
  RESHARDS_DURING_HOLDS(2, LATE_HOLDS),
  /** Recorded restores fill keyspaces. */
  FILLS(16),
  /** Replicas are compared and replaced. */
  COMPARISONS(6),
  /** Five nodes name their machines in three zones, and the replication factor changes. */
  ZONES(16),
  /**
   * Messages take milliseconds, and those of one node much longer: then several appends and reads
   * are in flight, and leaders move to the near nodes.
   */
  DISTANCES(4),
  /** Logs are synced at an interval, or never. */
  RELAXED_SYNC(5),
  /** The threads of requests lose their processor while they read an engine. */
  SLOW_READS(7),
  /** The thread that reads slices and snapshots loses its processor before it hands them over. */
  LATE_SLICES(3),
  /** The clients of the first keyspace pause for so long that shards go quiet. */
  IDLE_PERIODS(2),
  /** Each byte stands for many, so that snapshots, splits and merges take seconds. */
  LARGE_DATA(4),
  /** A keyspace with one replica loses a node, and goes on. Only the kind turns this on. */
  LOST_SHARDS(0),

  /** That keyspace has two replicas, and goes on from the surviving one. */
  SURVIVORS(2, LOST_SHARDS);

  private final int oneIn;
  private final Optional<Feature> parent;

  /**
   * @param oneIn one in so many seeds has it; with 0 none
   */
  Feature(int oneIn) {
    this.oneIn = oneIn;
    parent = Optional.empty();
  }

  /** A variant of another feature, in one of so many seeds that have that one. */
  Feature(int oneIn, Feature parent) {
    this.oneIn = oneIn;
    this.parent = Optional.of(parent);
  }

  Optional<Feature> parent() {
    return parent;
  }

  boolean isDrawn(RandomStreams streams) {
    return oneIn > 0 && streams.deciding(this).nextInt(oneIn) == 0;
  }
}
