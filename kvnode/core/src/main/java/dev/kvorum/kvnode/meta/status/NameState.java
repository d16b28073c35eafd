package dev.kvorum.kvnode.meta.status;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What the copier of a standby needs to know of one name in one cluster. It travels as the JSON of
 * {@code MetaJson}, and may be a moment old.
 *
 * @param nowMillis the cluster's date
 * @param nodes how many the cluster has
 * @param keyspaces the one that has the name, and those that are to get it, the oldest first
 * @param configured the ids of those whose shards all have the keyspace's settings
 * @param isResharded whether the one that has the name is changing its number of shards
 */
public record NameState(
    UUID cluster,
    long nowMillis,
    int level,
    int nodes,
    List<Keyspace> keyspaces,
    List<Long> configured,
    boolean isResharded) {
  public static NameState of(ClusterState state, String name, long nowMillis) {
    List<Keyspace> keyspaces =
        state.keyspaces().stream()
            .filter(each -> each.plainName().equals(name) && !each.isDropped())
            .toList();
    return new NameState(
        state.clusterId(),
        nowMillis,
        state.level(),
        state.nodes().size(),
        keyspaces,
        keyspaces.stream().filter(each -> isConfigured(state, each)).map(Keyspace::id).toList(),
        state.reshardOf(name).isPresent());
  }

  private static boolean isConfigured(ClusterState state, Keyspace keyspace) {
    return keyspace.settings().closed()
        ? KeyspaceStep.FreeName.isPossible(state, keyspace)
        : KeyspaceStep.Configure.isDoneIn(state, keyspace) && !state.isFounding(keyspace.name());
  }

  /** The keyspace that has the name. */
  public Optional<Keyspace> holder() {
    return keyspaces.stream().filter(Keyspace::hasPlainName).findFirst();
  }

  public Optional<Keyspace> keyspace(long id) {
    return keyspaces.stream().filter(each -> each.id() == id).findFirst();
  }

  public boolean isConfigured(Keyspace keyspace) {
    return configured.contains(keyspace.id());
  }
}
