package dev.kvorum.kvnode.meta;

import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;

/**
 * The next ids to give out; none is given out twice (safety rule 2).
 *
 * @param keyspaces that were made since the cluster was formed: the id of the newest one
 * @param version above which the writes of the keyspace that was opened last begin
 * @param nodeNumbers that were given to nodes, for versions in leaderless keyspaces
 * @param openedAtMillis the date of the last opening; 0 if it is unknown
 */
public record NextIds(
    long replica,
    long shard,
    long operation,
    @OmittedIfDefault long keyspaces,
    @OmittedIfDefault long version,
    @OmittedIfDefault long nodeNumbers,
    @OmittedIfDefault long openedAtMillis) {
  private static final int VERSION_BITS_PER_SECOND = 20;

  /** The reserve for shards that are lost, and the fixed step in the replay of an old log. */
  private static final long LARGE_STEP = 1L << 32;

  /** The dates of two commands may be out of order by so much, as they come from any node. */
  private static final long DATE_ERROR_MILLIS = 64_000;

  /** A shard needs more than a year for these at 100,000 writes a second. */
  private static final long VERSIONS_OF_UNKNOWN_TIME = 1L << 42;

  public NextIds(long replica, long shard, long operation) {
    this(replica, shard, operation, 0, 0, 0, 0);
  }

  NextIds afterReplicas(int given) {
    return new NextIds(
        replica + given, shard, operation, keyspaces, version, nodeNumbers, openedAtMillis);
  }

  NextIds afterShard() {
    return new NextIds(
        replica, shard + 1, operation, keyspaces, version, nodeNumbers, openedAtMillis);
  }

  NextIds afterOperation() {
    return new NextIds(
        replica, shard, operation + 1, keyspaces, version, nodeNumbers, openedAtMillis);
  }

  NextIds afterKeyspace() {
    return new NextIds(
        replica, shard, operation, keyspaces + 1, version, nodeNumbers, openedAtMillis);
  }

  NextIds afterNodeNumber() {
    return new NextIds(
        replica, shard, operation, keyspaces, version, nodeNumbers + 1, openedAtMillis);
  }

  /** The next keyspace is opened above a version that another cluster may have given out. */
  NextIds above(long restored, long atMillis, int level) {
    // The time since the last opening is added to this cluster's counter, not to the backup's.
    NextIds now = level < ReplayLevels.DATED_VERSIONS ? this : openingAt(atMillis, level);
    return now.withVersion(Math.max(now.version, restored), now.openedAtMillis);
  }

  /**
   * The highest version that a restore accepts, so that a wrong number can't use up the range. Old
   * backups stay below 2^58: with the fixed step, a thousand openings a day would need 180 years to
   * reach it. The limit also rises with the date, much faster than any counter, so a cluster that
   * has accepted a version can restore its own later backups.
   */
  public static long restoredVersionMax(long atMillis) {
    return (1L << 58) + (Math.clamp(atMillis, 0, 1L << 43) << 19);
  }

  /** More versions than a shard uses in this time. The date's versions rise twice as fast. */
  public static long versionsIn(long millis) {
    return versionByClock(Math.max(0, millis)) / 2;
  }

  private static long versionByClock(long atMillis) {
    return atMillis / 1000 << VERSION_BITS_PER_SECOND;
  }

  /** The next node number; one comes again after all others. */
  long nodeNumber() {
    return nodeNumbers % Version.NODE_NUMBER_MAX + 1;
  }

  /**
   * Sets {@link #version} for a keyspace that is opened now, above all versions that keyspaces have
   * given out (safety rule A5). {@code docs/internals/time.md} explains the steps.
   *
   * @param level the feature level of the state that the command is applied to
   */
  NextIds openingAt(long atMillis, int level) {
    long byClock = versionByClock(atMillis);
    if (level < ReplayLevels.DATED_VERSIONS) {
      return withVersion(Math.max(byClock, version + LARGE_STEP), 0);
    }
    long passedMillis = atMillis - openedAtMillis;
    long step =
        openedAtMillis == 0 || passedMillis < -DATE_ERROR_MILLIS
            ? VERSIONS_OF_UNKNOWN_TIME
            : versionsIn(passedMillis) + versionsIn(DATE_ERROR_MILLIS);
    return withVersion(Math.max(byClock, version + step), atMillis);
  }

  /** After a loss of nodes the date is least certain, so the versions get a reserve (rule D5). */
  NextIds afterLossAt(long atMillis, int level) {
    long reserve = level < ReplayLevels.DATED_VERSIONS ? 0 : LARGE_STEP;
    return withVersion(version + reserve, openedAtMillis).openingAt(atMillis, level);
  }

  private NextIds withVersion(long raised, long atMillis) {
    return new NextIds(replica, shard, operation, keyspaces, raised, nodeNumbers, atMillis);
  }
}
