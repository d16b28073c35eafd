package dev.kvorum.kvnode.meta.shards;

import java.util.Arrays;
import java.util.List;

/**
 * The shards of one keyspace in their order, which finds the owner of a hash.
 *
 * @param begins where each range begins
 */
public record ShardTiles(List<ShardDescriptor> shards, long[] begins) {
  public static ShardTiles of(List<ShardDescriptor> shards) {
    return new ShardTiles(
        shards, shards.stream().mapToLong(shard -> shard.range().from()).toArray());
  }

  public ShardDescriptor at(int hash) {
    int found = Arrays.binarySearch(begins, Integer.toUnsignedLong(hash));
    return shards.get(found >= 0 ? found : -found - 2);
  }
}
