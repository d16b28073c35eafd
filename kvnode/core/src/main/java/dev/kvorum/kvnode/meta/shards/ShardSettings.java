package dev.kvorum.kvnode.meta.shards;

import dev.kvorum.kvnode.meta.json.OmittedIfDefault;

/**
 * The settings of a keyspace that each of its shards has in its replicated state.
 *
 * @param defaultTtlMillis how long keys live that are written without a TTL; 0: for ever
 * @param closed whether the shard serves nothing, as its keyspace is dropped (safety rule A2)
 * @param versionsAbove versions of later writes are higher than this: the keyspace's name may have
 *     had other keys before (safety rule A5)
 * @param historyMillis how long changes are kept for watches; 0: none are
 * @param historyKeeps what the history has; it counts only while there is one
 * @param loading whether the shard takes the rows of a backup, and serves nothing else
 * @param readOnly whether the shard refuses writes (safety rule F7). It stays while the shard is
 *     closed
 */
public record ShardSettings(
    long defaultTtlMillis,
    boolean closed,
    long versionsAbove,
    @OmittedIfDefault long historyMillis,
    @OmittedIfDefault HistoryKeeps historyKeeps,
    @OmittedIfDefault boolean loading,
    @OmittedIfDefault boolean readOnly) {
  /** Those of a shard that was never asked for others. */
  public static final ShardSettings INITIAL = new ShardSettings(0, false, 0, 0);

  /** Those of a shard that is not being restored, and keeps only keys in a history. */
  public ShardSettings(
      long defaultTtlMillis, boolean closed, long versionsAbove, long historyMillis) {
    this(defaultTtlMillis, closed, versionsAbove, historyMillis, HistoryKeeps.KEYS, false);
  }

  /** Those of a shard that is not read-only. */
  public ShardSettings(
      long defaultTtlMillis,
      boolean closed,
      long versionsAbove,
      long historyMillis,
      HistoryKeeps historyKeeps,
      boolean loading) {
    this(defaultTtlMillis, closed, versionsAbove, historyMillis, historyKeeps, loading, false);
  }

  /** Whether the shard serves clients. Only then its keys expire (safety rule B9). */
  public boolean isOpen() {
    return !closed && !loading;
  }

  /** Whether there is a history, and it has at least so much. */
  public boolean keeps(HistoryKeeps wanted) {
    return historyMillis > 0 && historyKeeps.compareTo(wanted) >= 0;
  }

  /** Whether the history has something that it lacks with other settings. */
  public boolean keepsMoreThan(ShardSettings other) {
    return historyMillis > 0 && !other.keeps(historyKeeps);
  }

  public ShardSettings withDefaultTtl(long millis) {
    return new ShardSettings(
        millis, closed, versionsAbove, historyMillis, historyKeeps, loading, readOnly);
  }

  public ShardSettings withHistory(long millis, HistoryKeeps keeps) {
    return new ShardSettings(
        defaultTtlMillis, closed, versionsAbove, millis, keeps, loading, readOnly);
  }

  public ShardSettings withReadOnly(boolean refusesWrites) {
    return new ShardSettings(
        defaultTtlMillis,
        closed,
        versionsAbove,
        historyMillis,
        historyKeeps,
        loading,
        refusesWrites);
  }

  public ShardSettings close() {
    return new ShardSettings(
        defaultTtlMillis, true, versionsAbove, historyMillis, historyKeeps, false, readOnly);
  }

  public ShardSettings asLoading() {
    return new ShardSettings(
        defaultTtlMillis, false, versionsAbove, historyMillis, historyKeeps, true);
  }

  public ShardSettings above(long version) {
    return new ShardSettings(
        defaultTtlMillis, closed, version, historyMillis, historyKeeps, loading, readOnly);
  }

  public ShardSettings openAbove(long version) {
    return new ShardSettings(
        defaultTtlMillis, false, version, historyMillis, historyKeeps, false, readOnly);
  }
}
