package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation.Reshard;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The boundaries that a resharding wants between its shards. Each split adds a wanted boundary, and
 * each merge removes one that isn't wanted, so both come to an end.
 */
final class ShardBoundaries {

  private final TreeSet<Long> wanted = new TreeSet<>();

  ShardBoundaries(Reshard reshard) {
    this(reshard.shards());
  }

  ShardBoundaries(int shardsWanted) {
    HashRange.even(shardsWanted).forEach(range -> wanted.add(range.from()));
  }

  ReshardForecast forecast(List<ShardDescriptor> shards) {
    int kept = (int) shards.stream().filter(shard -> wanted.contains(shard.range().from())).count();
    int splits = wanted.size() - kept;
    int shardsAtMost = Math.min(shards.size() + splits, ClusterState.SHARDS_AT_ONCE_MAX);
    return new ReshardForecast(splits, shards.size() - kept, shardsAtMost);
  }

  /**
   * The highest wanted boundary within a range. A child that is split off there is never split
   * again, and takes its data over only once.
   */
  OptionalLong highestIn(HashRange range) {
    Long found = wanted.lower(range.to());
    return found == null || found <= range.from() ? OptionalLong.empty() : OptionalLong.of(found);
  }

  /** Two neighbours that are to become one. */
  record Pair(ShardDescriptor receiver, ShardDescriptor donor) {}

  /**
   * The neighbours to merge, each shard in one pair at most. They follow from the ranges alone, so
   * they stay the same while replicas move.
   */
  List<Pair> pairs(ClusterState state, String keyspace) {
    List<ShardDescriptor> shards = state.shardsOf(keyspace);
    List<Pair> whole = pairs(shards, this::isWhole);
    // Too many shards to split any further: then some are merged that will be split again.
    return whole.isEmpty() && state.shardsAtOnce(keyspace) >= ClusterState.SHARDS_AT_ONCE_MAX
        ? pairs(shards, _ -> true)
        : whole;
  }

  private List<Pair> pairs(List<ShardDescriptor> shards, Predicate<Pair> allowed) {
    List<Pair> pairs = new ArrayList<>();
    for (int i = 1; i < shards.size(); i++) {
      var pair = new Pair(shards.get(i - 1), shards.get(i));
      if (!wanted.contains(pair.donor().range().from()) && allowed.test(pair)) {
        pairs.add(pair);
        i++;
      }
    }
    return pairs;
  }

  /** Whether neither has still to be split. */
  private boolean isWhole(Pair pair) {
    return highestIn(pair.receiver().range()).isEmpty()
        && highestIn(pair.donor().range()).isEmpty();
  }
}
