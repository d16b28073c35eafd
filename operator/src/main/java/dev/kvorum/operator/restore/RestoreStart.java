package dev.kvorum.operator.restore;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.BackupSpec;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.backup.JobNeeds;
import dev.kvorum.operator.backup.LocationCheck;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Creates a restore's Job once all that it needs is there: manifests are applied in any order. */
final class RestoreStart {

  private final KubernetesClient client;

  RestoreStart(KubernetesClient client) {
    this.client = client;
  }

  RestoreState attempt(KVRestore restore, TargetCluster target) throws IOException {
    KVCluster cluster = target.resource();
    Optional<BackupLocation> location =
        Optional.ofNullable(restore.getSpec().target())
            .or(() -> Optional.ofNullable(cluster.getSpec().backup()).map(BackupSpec::target));
    if (location.isEmpty()) {
      return RestoreState.waiting(
          KVRestoreStatus.TARGET_MISSING,
          "the KVCluster has no spec.backup, and this KVRestore no spec.target");
    }
    var job = new RestoreJob(restore, cluster, location.get());
    Optional<RestoreState> wait =
        new LocationCheck(client)
            .missing(restore.getMetadata().getNamespace(), location.get())
            .map(why -> RestoreState.waiting(KVRestoreStatus.TARGET_MISSING, why));
    if (wait.isEmpty() && PrefixRestore.of(restore).isEmpty()) {
      wait = awaitNodes(cluster, target.info());
    }
    if (wait.isEmpty()) {
      wait = awaitKeyspaces(cluster, target.keyspaces()).or(() -> awaitUser(job));
    }
    if (wait.isPresent()) {
      return wait.get();
    }
    client.resource(job.job()).create();
    return RestoreState.starting(restore);
  }

  /** A new keyspace needs a node for each replica. Further nodes may be down. */
  private static Optional<RestoreState> awaitNodes(KVCluster cluster, ClusterInfo info) {
    int needed = cluster.getSpec().replicationFactor();
    long usable =
        info.nodes().stream()
            .filter(
                node ->
                    info.conductorHeard()
                        && node.reachable()
                        && !node.isDead()
                        && !node.isDraining())
            .count();
    return usable >= needed
        ? Optional.empty()
        : Optional.of(
            RestoreState.waiting(
                "ClusterNotReady",
                "KVCluster %s is not ready: %d nodes can take replicas, and a new keyspace needs %d"
                    .formatted(cluster.getMetadata().getName(), usable, needed)));
  }

  /**
   * A restored keyspace gets the engine of the empty one that it fills. If the restore came first,
   * it would get that of the backup, and a KVKeyspace with another would be refused for good.
   */
  private Optional<RestoreState> awaitKeyspaces(KVCluster cluster, List<KeyspaceInfo> there) {
    return new JobNeeds(client)
        .missingKeyspace(cluster, there, _ -> true)
        .map(why -> RestoreState.waiting("KeyspaceNotReady", why));
  }

  private Optional<RestoreState> awaitUser(RestoreJob job) {
    if (!JobPod.needsUser(job.cluster())) {
      return Optional.empty();
    }
    return new JobNeeds(client)
        .unreadyUser(job.user())
        .map(why -> RestoreState.waiting("UserNotReady", why));
  }
}
