package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the shard that owns a hash by this node's map, and the one that may have taken it over: the
 * map gets a split or a merge only after the shards have carried it out.
 */
final class ShardOwners {
  private static final long REFRESH_NANOS = Duration.ofSeconds(1).toNanos();

  private final NodeContext node;
  private final ClusterMap map;
  private final LocalShards local;
  private final Clock clock;

  ShardOwners(NodeContext node) {
    this.node = node;
    map = node.map();
    local = node.local();
    clock = node.clock();
  }

  NodeContext node() {
    return node;
  }

  /** Read before the other methods, it is never newer than what they return. */
  long version() {
    return map.state().map(ClusterState::version).orElse(0L);
  }

  Optional<ShardDescriptor> owner(String keyspace, int hash) {
    return map.locate(keyspace, hash)
        .or(
            () -> {
              refresh();
              return map.locate(keyspace, hash);
            });
  }

  /**
   * The shard that has the hash if its owner has given it away already: the child of its split, or
   * the receiver of its merge.
   */
  Optional<ShardDescriptor> successor(ShardDescriptor owner, int hash) {
    return owner.change() instanceof ShardChange.Split(long _, long child)
        ? map.shard(child).filter(shard -> shard.range().contains(hash))
        : receiver(owner);
  }

  private Optional<ShardDescriptor> receiver(ShardDescriptor donor) {
    return map.state().stream()
        .flatMap(ClusterState::merges)
        .filter(merge -> merge.donor() == donor.id())
        .findFirst()
        .flatMap(merge -> map.shard(merge.receiver()));
  }

  /** The shards whose ranges cover all hashes once; none if there is no such keyspace. */
  List<ShardDescriptor> shards(String keyspace) {
    if (map.shardsOf(keyspace).isEmpty()) {
      refresh();
    }
    return map.shardsOf(keyspace);
  }

  /** A keyspace that this node doesn't know may have been made on another one just now. */
  private void refresh() {
    local.refreshMap(clock.nanos() + REFRESH_NANOS);
  }

  /** The shards that may have taken a range over from one of {@link #shards}. */
  List<ShardDescriptor> planned(String keyspace) {
    return map.state().stream()
        .flatMap(state -> state.allShardsOf(keyspace))
        .filter(shard -> shard.phase() == ShardPhase.PLANNED)
        .toList();
  }
}
