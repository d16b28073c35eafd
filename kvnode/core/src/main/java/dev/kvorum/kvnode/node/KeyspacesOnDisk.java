package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.KeyspaceChoice;
import dev.kvorum.kvnode.backup.SalvagedMap;
import dev.kvorum.kvnode.backup.SalvagedMap.KeyspaceState;
import dev.kvorum.kvnode.backup.SalvagedMap.Phase;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the state of each keyspace on a salvaged disk (safety rule B16). Only the saved map can
 * drop a keyspace: a drop at the end of meta's log may never have been committed. The logs of meta
 * and of the shards can open one, because they may have writes that the saved map doesn't know of.
 */
record KeyspacesOnDisk(OfflineReplicas replicas) {

  /**
   * @param report gets lines for the user
   */
  SalvagedMap map(Consumer<String> report) {
    ClusterState saved = replicas.savedState();
    Map<Long, KeyspaceState> byId = new TreeMap<>();
    statesIn(saved).forEach(state -> byId.put(state.id(), state));
    for (KeyspaceState state : statesIn(replicas.state()).toList()) {
      if (state.phase() != Phase.DROPPED) {
        byId.merge(state.id(), state, KeyspaceChoice.LATER);
      } else if (byId.computeIfAbsent(state.id(), _ -> state).phase() == Phase.OPEN) {
        report.accept(
            "keyspace %s is kept: this disk has a drop of it, but doesn't know that drop as committed"
                .formatted(state.name()));
      }
    }
    List<KeyspaceState> states =
        byId.values().stream()
            .map(state -> openingsInShards(state).reduce(state, KeyspaceChoice.LATER))
            .toList();
    return new SalvagedMap(saved.version(), saved.next().keyspaces(), states);
  }

  /** With its newest settings. */
  Keyspace keyspace(long id) {
    return replicas.state().keyspace(id).or(() -> replicas.savedState().keyspace(id)).orElseThrow();
  }

  private static Stream<KeyspaceState> statesIn(ClusterState map) {
    return map.keyspaces().stream()
        .map(
            keyspace ->
                new KeyspaceState(
                    keyspace.id(),
                    keyspace.plainName(),
                    phaseOf(keyspace, map),
                    keyspace.settings().versionsAbove()));
  }

  /** A keyspace that is being replaced counts as open until its successor has the name. */
  private static Phase phaseOf(Keyspace keyspace, ClusterState map) {
    boolean isBeingReplaced = keyspace.hasPlainName() && map.successor(keyspace.name()).isPresent();
    if (keyspace.settings().closed() && !isBeingReplaced) {
      return Phase.DROPPED;
    }
    return map.hasNeverServed(keyspace.name()) ? Phase.NEW : Phase.OPEN;
  }

  private Stream<KeyspaceState> openingsInShards(KeyspaceState known) {
    return replicas.replicasOf(keyspace(known.id())).stream()
        .map(OfflineReplicas.Replayed::shard)
        .filter(ReplayedShard::wasWritten)
        .flatMap(shard -> shard.shardState().stream())
        .filter(state -> state.settings().isOpen())
        .map(
            state ->
                new KeyspaceState(
                    known.id(), known.name(), Phase.OPEN, state.settings().versionsAbove()));
  }
}
