package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import dev.kvorum.kvnode.log.FeatureLevel;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Limits the keyspaces and shards of a cluster: all nodes have the whole map, which is one value.
 * Commands check this when they are applied, so it depends on nothing but the state.
 *
 * <p>From feature level 3 on, dropped keyspaces count only towards higher limits, and a keyspace
 * and the one that is to replace it count as one.
 */
final class KeyspaceLimits {
  static final int KEYSPACES_MAX = 64;
  static final int SHARDS_MAX = 512;
  static final int WITH_DROPPED_KEYSPACES_MAX = 256;
  static final int WITH_DROPPED_SHARDS_MAX = 1024;

  private KeyspaceLimits() {}

  /** Refuses one more keyspace; it may be one that is to replace another. */
  static Optional<RequestRefusal> create(ClusterState state, String name, int shards) {
    return inUse(state, name, shards).or(() -> withDropped(state, 1, shards));
  }

  static Optional<RequestRefusal> reshard(ClusterState state, Keyspace keyspace, int shards) {
    int added = shards - keyspace.shardsWanted();
    return added <= 0 && countsDroppedApart(state)
        ? Optional.empty()
        : inUse(state, keyspace.plainName(), shards).or(() -> withDropped(state, 0, added));
  }

  static Optional<RequestRefusal> undrop(ClusterState state, Keyspace keyspace) {
    return keyspace.isDropped()
        ? inUse(state, keyspace.plainName(), keyspace.shardsWanted())
        : Optional.empty();
  }

  private static Optional<RequestRefusal> inUse(ClusterState state, String name, int shards) {
    if (!countsDroppedApart(state)) {
      return Optional.empty();
    }
    Map<String, Integer> others =
        state.keyspaces().stream()
            .filter(keyspace -> !isKept(keyspace) && !keyspace.plainName().equals(name))
            .collect(Collectors.toMap(Keyspace::plainName, Keyspace::shardsWanted, Math::max));
    if (others.size() >= KEYSPACES_MAX) {
      return refuseAsConflict(
          "there are %d keyspaces, and no more are possible: drop one".formatted(KEYSPACES_MAX));
    }
    int theirs = others.values().stream().mapToInt(Integer::intValue).sum();
    return theirs + shards > SHARDS_MAX
        ? refuseAsConflict(
            "all keyspaces together may have %d shards, and the others have %d"
                .formatted(SHARDS_MAX, theirs))
        : Optional.empty();
  }

  private static Optional<RequestRefusal> withDropped(
      ClusterState state, int addedKeyspaces, int addedShards) {
    boolean isApart = countsDroppedApart(state);
    int keyspacesMax = isApart ? WITH_DROPPED_KEYSPACES_MAX : KEYSPACES_MAX;
    int shardsMax = isApart ? WITH_DROPPED_SHARDS_MAX : SHARDS_MAX;
    int keyspaces = state.keyspaces().size() + addedKeyspaces;
    int shards = state.keyspaces().stream().mapToInt(Keyspace::shardsWanted).sum() + addedShards;
    return keyspaces <= keyspacesMax && shards <= shardsMax
        ? Optional.empty()
        : refuseAsConflict(
            "with dropped ones, that makes %d keyspaces and %d shards, and a cluster may have %d and %d: %s"
                .formatted(
                    keyspaces,
                    shards,
                    keyspacesMax,
                    shardsMax,
                    KeyspaceValidation.deletionAdvice(state)));
  }

  /** Whether only its data is kept, and nobody has asked to bring it back. */
  static boolean isKept(Keyspace keyspace) {
    return keyspace.isDropped() && !keyspace.awaitsName();
  }

  private static boolean countsDroppedApart(ClusterState state) {
    return state.level() >= FeatureLevel.BUDGETS;
  }
}
