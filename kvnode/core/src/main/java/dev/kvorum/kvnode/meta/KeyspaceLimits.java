package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.RequestRefusal.refuseAsConflict;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Limits the keyspaces and shards of a cluster: all nodes have the whole map, which is one value.
 * Commands check this when they are applied, so it depends on nothing but the state.
 *
 * <p>Dropped keyspaces count only towards higher limits, and a keyspace and the one that is to
 * replace it count as one. Restores may exceed the higher limits by all that a cluster can have in
 * use.
 */
final class KeyspaceLimits {
  static final int KEYSPACES_MAX = 64;
  static final int SHARDS_MAX = 512;
  private static final Limit WITH_DROPPED = new Limit(256, 1024);
  private static final Limit WITH_RESTORES =
      new Limit(WITH_DROPPED.keyspaces() + KEYSPACES_MAX, WITH_DROPPED.shards() + SHARDS_MAX);

  private record Limit(int keyspaces, int shards) {}

  private KeyspaceLimits() {}

  /** Refuses one more keyspace that is not restored. */
  static Optional<RequestRefusal> create(ClusterState state, String name, int shards) {
    return inUse(state, name, shards).or(() -> withDropped(state, 1, shards, usual(state)));
  }

  /** Checks the room for a keyspace that is restored, also if it is to replace another. */
  static Optional<RequestRefusal> restore(ClusterState state, String name, int shards) {
    Limit limit = state.level() >= ReplayLevels.RESTORE_RESERVE ? WITH_RESTORES : usual(state);
    return inUse(state, name, shards).or(() -> withDropped(state, 1, shards, limit));
  }

  static Optional<RequestRefusal> reshard(ClusterState state, Keyspace keyspace, int shards) {
    int added = shards - keyspace.shardsWanted();
    return added <= 0 && countsDroppedApart(state)
        ? Optional.empty()
        : inUse(state, keyspace.plainName(), shards)
            .or(() -> withDropped(state, 0, added, usual(state)));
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
      ClusterState state, int addedKeyspaces, int addedShards, Limit limit) {
    int keyspaces = state.keyspaces().size() + addedKeyspaces;
    int shards = state.keyspaces().stream().mapToInt(Keyspace::shardsWanted).sum() + addedShards;
    return (addedKeyspaces == 0 || keyspaces <= limit.keyspaces()) && shards <= limit.shards()
        ? Optional.empty()
        : refuseAsConflict(
            "with dropped ones, that makes %d keyspaces and %d shards, and a cluster may have %d and %d: %s"
                .formatted(
                    keyspaces,
                    shards,
                    limit.keyspaces(),
                    limit.shards(),
                    KeyspaceValidation.deletionAdvice(state)));
  }

  private static Limit usual(ClusterState state) {
    return countsDroppedApart(state) ? WITH_DROPPED : new Limit(KEYSPACES_MAX, SHARDS_MAX);
  }

  /** Whether only its data is kept, and nobody has asked to bring it back. */
  static boolean isKept(Keyspace keyspace) {
    return keyspace.isDropped() && !keyspace.awaitsName();
  }

  private static boolean countsDroppedApart(ClusterState state) {
    return state.level() >= ReplayLevels.DROPPED_COUNT_APART;
  }
}
