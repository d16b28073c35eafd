package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Turns the rows of a chain of increments into those of a full backup at its newest point. It gets
 * the links from the newest to the oldest, which has all keys. Not thread-safe.
 */
public final class IncrementChain {
  private final NavigableMap<Long, CutShard> newest;
  private final KeyDigests seen;

  /**
   * @param changedRows of all links but the oldest
   */
  public IncrementChain(CutKeyspace newest, long changedRows) {
    this.newest = byFirstHash(newest);
    seen = new KeyDigests(changedRows);
  }

  /**
   * Selects among the rows of an increment: a key comes from its newest link only (safety rule H7).
   */
  public UnaryOperator<List<BackupRow>> changesOf(CutKeyspace link) {
    NavigableMap<Long, CutShard> shards = byFirstHash(link);
    return rows ->
        atNewest(
            rows.stream().filter(row -> seen.add(row.key()) && !row.isDeletion()).toList(), shards);
  }

  /** Selects among the rows of the oldest link. */
  public UnaryOperator<List<BackupRow>> restOf(CutKeyspace link) {
    NavigableMap<Long, CutShard> shards = byFirstHash(link);
    return rows ->
        atNewest(rows.stream().filter(row -> !seen.contains(row.key())).toList(), shards);
  }

  private List<BackupRow> atNewest(List<BackupRow> rows, NavigableMap<Long, CutShard> shards) {
    return rows.stream().flatMap(row -> atNewest(row, shards).stream()).toList();
  }

  /**
   * A shard's time may stand still, so a deadline counts from the newest point (safety rule H8).
   * Empty if it has passed by then.
   */
  private Optional<BackupRow> atNewest(BackupRow row, NavigableMap<Long, CutShard> shards) {
    if (row.expiresAtMillis() == StoredValue.NEVER) {
      return Optional.of(row);
    }
    long deadline = row.expiresAtMillis() - shardOf(row, shards).wallAheadMillis();
    CutShard now = shardOf(row, newest);
    return StoredValue.isExpired(deadline, now.stampMillis())
        ? Optional.empty()
        : Optional.of(withDeadline(row, deadline + now.wallAheadMillis()));
  }

  private static BackupRow withDeadline(BackupRow row, long expiresAtMillis) {
    return new BackupRow(row.key(), row.value(), row.version(), expiresAtMillis);
  }

  private static CutShard shardOf(BackupRow row, NavigableMap<Long, CutShard> shards) {
    return Objects.requireNonNull(
            shards.floorEntry(Integer.toUnsignedLong(PartitionKey.hash(row.key()))))
        .getValue();
  }

  private static NavigableMap<Long, CutShard> byFirstHash(CutKeyspace keyspace) {
    NavigableMap<Long, CutShard> shards = new TreeMap<>();
    keyspace.shards().forEach(shard -> shards.put(shard.from(), shard));
    return shards;
  }
}
