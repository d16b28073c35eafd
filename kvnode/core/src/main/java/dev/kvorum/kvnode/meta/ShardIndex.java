package dev.kvorum.kvnode.meta;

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

  private final Map<Long, String> names;
  private final Set<String> full;
  private final Set<String> leaderless;
  private final Map<Long, ShardDescriptor> byId;
  private final Map<Long, Long> nodeOfReplica;

  private ShardIndex(
      Map<String, ShardTiles> keyspaces,
      Map<Long, String> names,
      Set<String> full,
      Set<String> leaderless,
      Map<Long, ShardDescriptor> byId,
      Map<Long, Long> nodeOfReplica) {
    this.keyspaces = keyspaces;
    this.names = names;
    this.full = full;
    this.leaderless = leaderless;
    this.byId = byId;
    this.nodeOfReplica = nodeOfReplica;
  }

  static ShardIndex of(ClusterState state) {
    Map<String, ShardTiles> keyspaces = new HashMap<>();
    for (Keyspace keyspace : state.keyspaces()) {
      if (!keyspace.isDropped() && !state.hasNeverServed(keyspace.name())) {
        keyspaces.put(keyspace.name(), ShardTiles.of(state.shardsOf(keyspace.name())));
      }
    }
    return new ShardIndex(
        keyspaces,
        namesById(state),
        names(state, Keyspace::full),
        names(state, Keyspace::isLeaderless),
        state.shards().stream().collect(Collectors.toMap(ShardDescriptor::id, shard -> shard)),
        state.shards().stream()
            .flatMap(shard -> shard.replicas().stream())
            .collect(Collectors.toMap(Placement::replica, Placement::node)));
  }

  private static Map<Long, String> namesById(ClusterState state) {
    Map<Long, String> names = new HashMap<>();
    for (Keyspace keyspace : state.keyspaces()) {
      names.put(keyspace.id(), keyspace.name());
    }
    return names;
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
    return Optional.ofNullable(names.get(keyspace)).flatMap(name -> locate(name, hash));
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
