package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.status.ReplicationProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Describes keyspaces. */
final class KeyspaceJson {
  private KeyspaceJson() {}

  /**
   * @param observed the coordinator's view, which has the sizes
   */
  static List<KeyspaceInfo> all(ClusterState state, Optional<ObservedCluster> observed) {
    return state.keyspaces().stream().map(keyspace -> withSize(keyspace, state, observed)).toList();
  }

  static KeyspaceInfo withSize(
      Keyspace keyspace, ClusterState state, Optional<ObservedCluster> observed) {
    return of(keyspace, state, observed.map(seen -> seen.bytesOf(keyspace, state)));
  }

  static KeyspaceInfo of(Keyspace keyspace, ClusterState state, Optional<Long> bytes) {
    return new KeyspaceInfo(
        keyspace.name(),
        Labels.word(keyspace.engine()),
        keyspace.replicationFactor(),
        state.shardsOf(keyspace.name()).size(),
        keyspace.shardsWanted(),
        Labels.id(keyspace.id()),
        phase(keyspace, state),
        Optional.of(Labels.word(keyspace.mode())),
        DurationText.of(Duration.ofMillis(keyspace.settings().defaultTtlMillis())),
        keyspace.quotaBytes(),
        DurationText.of(Duration.ofMillis(keyspace.settings().historyMillis())),
        Labels.word(keyspace.settings().historyKeeps()),
        keyspace.logWrites(),
        keyspace.wantsReadOnly(),
        (int) ReplicationProgress.pendingShards(state, keyspace),
        keyspace.quotaBytes() > 0 ? Optional.of(keyspace.full()) : Optional.empty(),
        keyspace.settings().closed() && !keyspace.isRetired()
            ? Optional.of(keyspace.hoursLeft())
            : Optional.empty(),
        bytes);
  }

  private static String phase(Keyspace keyspace, ClusterState state) {
    if (keyspace.awaitsName()) {
      return "replacing";
    }
    if (keyspace.isDropped()) {
      return "dropped";
    }
    if (keyspace.isRetired()) {
      return "retired";
    }
    if (keyspace.standby().isWaiting()) {
      return "standby";
    }
    if (keyspace.settings().closed()) {
      return "closing";
    }
    if (state.isFounding(keyspace.name())) {
      return "creating";
    }
    if (keyspace.settings().loading()) {
      return "restoring";
    }
    if (keyspace.handover().isPaused()) {
      return "switching";
    }
    return KeyspaceStep.Configure.isDoneIn(state, keyspace) ? "active" : "changing";
  }
}
