package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The size of a keyspace that counts towards its quota. Each shard counts with the size of its
 * median voter, times the number of its replicas.
 *
 * <p>So a minority decides nothing. A node that is down doesn't keep a keyspace full, and a node
 * that returns with keys that were deleted meanwhile doesn't make it full again. The additional
 * replica of a move doesn't count either.
 *
 * @param isComplete whether a majority of each shard has reported; otherwise the keyspace may be
 *     larger
 */
public record KeyspaceSize(long bytes, boolean isComplete) {

  /**
   * What a node says of its replica.
   *
   * @param isAdopting whether data is still being copied between it and a replica of another shard
   */
  public record Report(long bytes, boolean isAdopting) {}

  private static final KeyspaceSize NOTHING = new KeyspaceSize(0, true);

  /**
   * @param reports empty for a replica whose size is unknown
   */
  public static KeyspaceSize of(
      ClusterState state,
      Keyspace keyspace,
      BiFunction<ShardDescriptor, Placement, Optional<Report>> reports) {
    return state
        .allShardsOf(keyspace.name())
        .map(
            shard ->
                ofShard(
                    keyspace,
                    shard,
                    shard.voters().stream()
                        .flatMap(voter -> reports.apply(shard, voter).stream())
                        .toList()))
        .reduce(NOTHING, KeyspaceSize::plus);
  }

  private static KeyspaceSize ofShard(
      Keyspace keyspace, ShardDescriptor shard, List<Report> reports) {
    if (!holdsKeys(shard, reports)) {
      return NOTHING;
    }
    if (reports.isEmpty()) {
      return new KeyspaceSize(0, false);
    }
    List<Long> sizes = reports.stream().map(Report::bytes).sorted().toList();
    int voters = shard.voters().size();
    // Silent voters count as the largest in a full keyspace, and as the smallest in any other.
    // So a node that stops neither makes room nor fills the keyspace.
    int silentBelow = keyspace.full() ? 0 : voters - sizes.size();
    long median = sizes.get(Math.clamp(shard.majority() - 1 - silentBelow, 0, sizes.size() - 1));
    return new KeyspaceSize(
        median * Math.min(voters, keyspace.replicationFactor()), sizes.size() >= shard.majority());
  }

  /**
   * The donor of a merge counts until the running nodes have copied its keys to the receiver. It
   * may stay on the map for longer, while it waits for a node that is down.
   */
  private static boolean holdsKeys(ShardDescriptor shard, List<Report> reports) {
    return shard.phase() == ShardPhase.ABSORBED
        ? reports.stream().anyMatch(Report::isAdopting)
        : shard.phase().owns() && !shard.phase().isFenced();
  }

  private KeyspaceSize plus(KeyspaceSize other) {
    return new KeyspaceSize(bytes + other.bytes, isComplete && other.isComplete);
  }
}
