package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.leaderless.Version;

/**
 * The next ids to give out; none is given out twice (safety rule 2).
 *
 * @param keyspaces that were made since the cluster was formed: the id of the newest one
 * @param version above which the writes of the keyspace that was opened last begin
 * @param nodeNumbers that were given to nodes, for versions in leaderless keyspaces
 */
public record NextIds(
    long replica,
    long shard,
    long operation,
    @OmittedIfDefault long keyspaces,
    @OmittedIfDefault long version,
    @OmittedIfDefault long nodeNumbers) {
  /** More than any shard gives out in a second. */
  private static final int VERSION_BITS_PER_SECOND = 20;

  private static final long VERSIONS_OF_ONE_OPENING = 1L << 32;

  /** The range of versions of 34 years, or of 262,144 keyspaces that are opened at once. */
  private static final long VERSIONS_AHEAD_MAX = 1L << 50;

  NextIds(long replica, long shard, long operation) {
    this(replica, shard, operation, 0, 0, 0);
  }

  NextIds afterReplicas(int given) {
    return new NextIds(replica + given, shard, operation, keyspaces, version, nodeNumbers);
  }

  NextIds afterShard() {
    return new NextIds(replica, shard + 1, operation, keyspaces, version, nodeNumbers);
  }

  NextIds afterOperation() {
    return new NextIds(replica, shard, operation + 1, keyspaces, version, nodeNumbers);
  }

  NextIds afterKeyspace() {
    return new NextIds(replica, shard, operation, keyspaces + 1, version, nodeNumbers);
  }

  NextIds afterNodeNumber() {
    return new NextIds(replica, shard, operation, keyspaces, version, nodeNumbers + 1);
  }

  /** The next keyspace is opened above a version that another cluster may have given out. */
  NextIds above(long restored) {
    return new NextIds(
        replica, shard, operation, keyspaces, Math.max(version, restored), nodeNumbers);
  }

  /** Whether a cluster can have given out a version by this time. */
  public static boolean isPossibleVersion(long version, long atMillis) {
    return version <= versionByClock(atMillis) + VERSIONS_AHEAD_MAX;
  }

  private static long versionByClock(long atMillis) {
    return atMillis / 1000 << VERSION_BITS_PER_SECOND;
  }

  /** The next node number; one comes again after all others. */
  long nodeNumber() {
    return nodeNumbers % Version.NODE_NUMBER_MAX + 1;
  }

  /**
   * Sets {@link #version} for a keyspace that is opened now. It follows the clock, so that it is
   * above all versions that other keyspaces have given out (safety rule A5). Where the clock isn't
   * ahead of the last opening, nobody knows how many that keyspace has given out since.
   */
  NextIds openingAt(long atMillis) {
    return new NextIds(
        replica,
        shard,
        operation,
        keyspaces,
        Math.max(versionByClock(atMillis), version + VERSIONS_OF_ONE_OPENING),
        nodeNumbers);
  }
}
