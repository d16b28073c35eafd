package dev.kvorum.kvnode.meta.map;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardTiles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds a state's shards for requests, by hash and by id, and the nodes of replicas. */
final class ShardIndex {

  static final ShardIndex EMPTY =
      new ShardIndex(Map.of(), Map.of(), Set.of(), Set.of(), Map.of(), Map.of());

  /** Those that serve. */
  private final Map<String, ShardTiles> keyspaces;

  private final Map<Long, Keyspace> keyspacesById;
  private final Set<String> full;
  private final Set<String> leaderless;
  private final Map<Long, ShardDescriptor> byId;
  private final Map<Long, Long> nodeOfReplica;

  private ShardIndex(
      Map<String, ShardTiles> keyspaces,
      Map<Long, Keyspace> keyspacesById,
      Set<String> full,
      Set<String> leaderless,
      Map<Long, ShardDescriptor> byId,
      Map<Long, Long> nodeOfReplica) {
    this.keyspaces = keyspaces;
    this.keyspacesById = keyspacesById;
    this.full = full;
    this.leaderless = leaderless;
    this.byId = byId;
    this.nodeOfReplica = nodeOfReplica;
  }

  static ShardIndex of(ClusterState state) {
    Map<String, ShardTiles> keyspaces = new HashMap<>();
    for (Keyspace keyspace : state.keyspaces()) {
      if (!keyspace.isDropped()
          && !keyspace.isRetired()
          && !state.hasNeverServed(keyspace.name())) {
        keyspaces.put(keyspace.name(), ShardTiles.of(state.shardsOf(keyspace.name())));
      }
    }
    return new ShardIndex(
        keyspaces,
        state.keyspaces().stream().collect(Collectors.toMap(Keyspace::id, keyspace -> keyspace)),
        names(state, Keyspace::full),
        names(state, Keyspace::isLeaderless),
        state.shards().stream().collect(Collectors.toMap(ShardDescriptor::id, shard -> shard)),
        state.shards().stream()
            .flatMap(shard -> shard.replicas().stream())
            .collect(Collectors.toMap(Placement::replica, Placement::node)));
  }

  private static Set<String> names(ClusterState state, Predicate<Keyspace> wanted) {
    return state.keyspaces().stream()
        .filter(wanted)
        .map(Keyspace::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  boolean hasLeaderlessKeyspace() {
    return !leaderless.isEmpty();
  }

  boolean isLeaderless(String keyspace) {
    return leaderless.contains(keyspace);
  }

  Optional<ShardDescriptor> locate(String keyspace, int hash) {
    return Optional.ofNullable(keyspaces.get(keyspace)).map(tiles -> tiles.at(hash));
  }

  Optional<ShardDescriptor> locate(long keyspace, int hash) {
    return keyspace(keyspace).flatMap(found -> locateIn(found, hash));
  }

  private Optional<ShardDescriptor> locateIn(Keyspace keyspace, int hash) {
    return locate(keyspace.name(), hash);
  }

  Optional<Keyspace> keyspace(long id) {
    return Optional.ofNullable(keyspacesById.get(id));
  }

  List<ShardDescriptor> shardsOf(String keyspace) {
    return Optional.ofNullable(keyspaces.get(keyspace)).map(ShardTiles::shards).orElse(List.of());
  }

  /** Whether a keyspace is above its quota. */
  boolean isFull(String keyspace) {
    return full.contains(keyspace);
  }

  Optional<ShardDescriptor> shard(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  Optional<Long> nodeOf(long replica) {
    return Optional.ofNullable(nodeOfReplica.get(replica));
  }
}
