package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A keyspace in a {@link Cut}: its settings, and the shards that have its rows.
 *
 * @param mode {@code raft} or {@code leaderless}
 * @param historyKeeps {@code keys}, {@code renewals} or {@code values}
 * @param shardsWanted the number of shards that was asked for last
 * @param shards in the order of their hashes. They never overlap; those of a salvage may leave gaps
 */
public record CutKeyspace(
    String name,
    String id,
    String mode,
    String engine,
    int replicationFactor,
    int shardsWanted,
    long defaultTtlMillis,
    long historyMillis,
    String historyKeeps,
    long quotaBytes,
    List<CutShard> shards) {

  public static CutKeyspace of(Keyspace keyspace, List<CutShard> shards) {
    return new CutKeyspace(
        keyspace.name(),
        Long.toString(keyspace.id()),
        keyspace.mode().name().toLowerCase(Locale.ROOT),
        keyspace.engine().name().toLowerCase(Locale.ROOT),
        keyspace.replicationFactor(),
        keyspace.shardsWanted(),
        keyspace.settings().defaultTtlMillis(),
        keyspace.settings().historyMillis(),
        keyspace.settings().historyKeeps().name().toLowerCase(Locale.ROOT),
        keyspace.quotaBytes(),
        shards.stream().sorted(Comparator.comparingLong(CutShard::from)).toList());
  }

  /** Its rows are read by quorum after the cut was made, and are not of the cut's moment. */
  public boolean isLeaderless() {
    return mode.equals("leaderless");
  }

  /**
   * Whether an increment can follow it. Otherwise its shards may lack their {@code
   * wallAheadMillis}.
   */
  public boolean keepsRenewals() {
    return historyMillis > 0 && !historyKeeps.equals("keys");
  }

  /** No row has a higher version, unless the keyspace is leaderless. */
  public long highestVersion() {
    return shards.stream().mapToLong(CutShard::version).max().orElse(0);
  }

  /** How far each hash has come. */
  public List<WatchPosition> positions() {
    return shards.stream()
        .map(shard -> new WatchPosition(shard.range(), shard.version(), shard.version()))
        .toList();
  }

  public CutKeyspace named(String otherName) {
    return with(otherName, replicationFactor, shards);
  }

  public CutKeyspace withReplicationFactor(int otherFactor) {
    return with(name, otherFactor, shards);
  }

  public CutKeyspace with(List<CutShard> otherShards) {
    return with(name, replicationFactor, otherShards);
  }

  private CutKeyspace with(String otherName, int otherFactor, List<CutShard> otherShards) {
    return new CutKeyspace(
        otherName,
        id,
        mode,
        engine,
        otherFactor,
        shardsWanted,
        defaultTtlMillis,
        historyMillis,
        historyKeeps,
        quotaBytes,
        otherShards);
  }
}
