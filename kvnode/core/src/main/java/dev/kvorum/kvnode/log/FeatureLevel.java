package dev.kvorum.kvnode.log;

/**
 * Which formats a cluster may use, on disk and between nodes. A release that brings new ones has a
 * higher level than the one before. A cluster uses them only once all its nodes know them: {@code
 * docs/internals/formats.md} lists what each level has.
 */
public final class FeatureLevel {

  /** That of 0.1.0. */
  public static final int FIRST = 1;

  /** The floor: the lowest level at which a cluster serves, and the level of a new cluster. */
  public static final int OLDEST = 7;

  /** Keys with a TTL. */
  public static final int TTL = 2;

  /** Atomic batches. */
  public static final int TRANSACTIONS = 2;

  /** Several writes in one entry of the log. */
  public static final int WRITE_GROUPS = 2;

  /** Keyspaces besides the first, and settings of keyspaces. */
  public static final int KEYSPACES = 2;

  /** Leaderless keyspaces. */
  public static final int LEADERLESS = 2;

  /** Histories of keyspaces, for watches. */
  public static final int WATCHES = 2;

  /** Users and their tokens. */
  public static final int USERS = 2;

  /** Nodes that know it take part in cuts, whichever level the cluster uses. */
  public static final int CUTS = 2;

  /** Nodes that know it prepare for a level and tell their bootstrap status when asked. */
  public static final int LEVEL_REQUESTS = 2;

  /** Restores of backups. */
  public static final int RESTORES = 2;

  /** Nodes that know it answer pings, whichever level the cluster uses. */
  public static final int PINGS = 2;

  /** Zones that are preferred for leaders. */
  public static final int LEADER_ZONES = 2;

  /** Nodes report their free heap and disk, and refuse writes for lack of heap. */
  public static final int BUDGETS = 3;

  /** Shards leave values, and all keys of a folder but one, out of the pages of a scan. */
  public static final int PROJECTIONS = 3;

  /** Expiry rows are removed with their keys, and idle shards drop old idempotency records. */
  public static final int CLEANUPS = 3;

  /** Writes with a writer, and the records that shards keep of writers. */
  public static final int WRITERS = 3;

  /** Forwarded writes that are valid in one term, and that their sender finds in its log. */
  public static final int FORWARD_IDS = 3;

  /** Atomic additions to a number. */
  public static final int ADD = 3;

  /** Forwarded requests that are traced, whose replies have the stages on the other node. */
  public static final int TRACES = 3;

  /** Comparisons of replicas, and the replacement of one. */
  public static final int COMPARISONS = 3;

  /** Nodes that know it answer requests for the overview, whichever level the cluster uses. */
  public static final int OVERVIEW = 3;

  /** Leaderless keyspaces in backups. */
  public static final int LEADERLESS_BACKUPS = 3;

  /** The zones of the nodes' machines. */
  public static final int TOPOLOGY = 3;

  /** Changes of a keyspace's replication factor. */
  public static final int REPLICATION_FACTOR = 3;

  /**
   * Restores that fill a keyspace or name the one that goes, their records, and leaderless ones.
   */
  public static final int FILLS = 3;

  /** Forwarded reads of several keys. */
  public static final int READ_GROUPS = 3;

  /** Leaderless replicas read each other's journals. */
  public static final int JOURNALS = 3;

  /** Several keys in one request to a leaderless replica, and in one entry of its log. */
  public static final int LEADERLESS_GROUPS = 3;

  /** Damaged replicas are rebuilt in place, and a node with a damaged log joins again. */
  public static final int REPAIRS = 4;

  /** Nodes tell each other their health. */
  public static final int HEALTH = 4;

  /** The names of the nodes in the map. */
  public static final int NODE_NAMES = 4;

  /** Adds that give a TTL to a key that has none, and tell the time that is left. */
  public static final int TTL_IF_NONE = 4;

  /** Forwarded scans of several shards. */
  public static final int SCAN_GROUPS = 4;

  /** Atomic batches with keys of several partitions, and scans of snapshots. */
  public static final int CROSS_SHARD_TRANSACTIONS = 4;

  /** Histories with renewals or values, watches of all changes, and incremental backups. */
  public static final int FULL_HISTORIES = 4;

  /**
   * Snapshots that begin with an estimated size and outlast their sender's leadership, and replicas
   * that tell the others how far they have caught up. Nodes report the progress of their copies.
   */
  public static final int SNAPSHOT_STREAMS = 5;

  /** A damaged replica of a leaderless shard is replaced on a node that is being drained. */
  public static final int REPAIRS_DURING_DRAINS = 5;

  /** Lost shards are fenced and replaced, and a drop that waits can be taken back. */
  public static final int LOST_SHARDS = 5;

  /** Reads tell the deadline of a key, and transactions check it. */
  public static final int DEADLINE_CHECKS = 5;

  /**
   * Attempts wait for the locks of older ones, and the versions that they reserve use no history.
   */
  public static final int WAITING_BY_AGE = 5;

  /** A node asks a shard whether a write is a retry, and so can keep a reserve of records. */
  public static final int RECORD_LOOKUPS = 5;

  /** Users' limits of requests and bytes. */
  public static final int RATE_LIMITS = 5;

  /** Keyspaces that log their writes. */
  public static final int WRITE_LOGS = 5;

  /** Nodes that know it tell who uses them, whichever level the cluster uses. */
  public static final int USAGE = 5;

  /**
   * From this level on, no node can return to a version that doesn't record each {@link
   * Dependency}. This version records them at every level.
   */
  public static final int DEPENDENCIES = 6;

  /** Nodes that know it tell each other their dates, whichever level the cluster uses. */
  public static final int DATES = 6;

  /** Shards log the date and count outages, and merges shift the donor's deadlines. */
  public static final int LOGGED_DATES = 6;

  /** One record in the log stands for all replicas that a node has removed. */
  public static final int RANGE_TOMBSTONES = 6;

  /** A shard keeps one fence for all nodes that have left. */
  public static final int COMMON_FENCES = 6;

  /** Restores have places for keyspaces and shards that dropped keyspaces can't fill. */
  public static final int RESTORE_RESERVE = 6;

  /** Versions that are ahead of the date rise with time, in meta and in {@code versions.json}. */
  public static final int DATED_VERSIONS = 6;

  /** Fenced shards keep their surviving replicas, from which their successors are filled. */
  public static final int SURVIVORS = 6;

  /** A node that refuses the request of another node says which limit it has reached. */
  public static final int NAMED_LIMITS = 6;

  /** Nodes show each other their running times, and refuse a disk that has gone back. */
  public static final int RUNNING_TIMES = 7;

  /** A node tells the others about shards whose replicas contradict each other. */
  public static final int FORKED_SHARDS = 7;

  /** Shards remember the steps back of the date and the outages that they have counted. */
  public static final int DATE_HISTORIES = 7;

  /** A forwarded write may ask the leader to wait only briefly for a locked key. */
  public static final int SHORT_LOCK_WAITS = 7;

  /** Puts that keep the deadline of their key. */
  public static final int KEPT_TTLS = 8;

  /** The newest one that this build knows. */
  public static final int NEWEST = 8;

  private FeatureLevel() {}

  /** The first release that knows a level, for messages. */
  public static String release(int level) {
    return switch (level) {
      case FIRST -> "0.1.0";
      case 2 -> "0.2.0";
      case 3 -> "0.3.0";
      case 4 -> "0.4.0";
      case 5 -> "0.5.0";
      case 6 -> "0.6.0";
      case 7 -> "0.7.0";
      case 8 -> "0.8.0";
      default -> "a later version";
    };
  }
}
