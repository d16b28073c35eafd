package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;

/**
 * The steps that the planners take from a keyspace's present shards to a wanted number.
 *
 * @param shardsAtMost on the way; it is reached only if all splits come before the first merge
 */
public record ReshardForecast(int splits, int merges, int shardsAtMost) {

  public static ReshardForecast of(ClusterState state, String keyspace, int shardsWanted) {
    return new ShardBoundaries(shardsWanted).forecast(state.shardsOf(keyspace));
  }
}
