package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbySpec;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.backup.JobNeeds;
import dev.kvorum.operator.backup.JobReader;
import dev.kvorum.operator.backup.JobState;
import dev.kvorum.operator.model.CopierPod;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.reconcile.ApiErrors;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps the Job of a resource's copier running. */
record Copier(KubernetesClient client, ClusterNodes nodes, KVStandby resource) {

  /**
   * @param source the KVCluster of {@code source.cluster}, if it exists
   * @param again for {@code --again}
   */
  CopierState keep(
      KVCluster cluster, Optional<KVCluster> source, OwnStandbys standbys, Optional<String> again)
      throws IOException {
    KVStandbySpec spec = resource.getSpec();
    if (spec.source().cluster() != null && source.isEmpty()) {
      return CopierState.down("SourceMissing", "there is no KVCluster " + spec.source().cluster());
    }
    // The Job's pod is made from the specs of both clusters.
    Optional<String> unreadable =
        cluster.specProblem().or(() -> source.flatMap(KVCluster::specProblem));
    if (unreadable.isPresent()) {
      return CopierState.down(CopierState.STUCK, "a KVCluster is invalid: " + unreadable.get());
    }
    var wanted =
        new CopierJob(
            resource, new CopierPod(spec, cluster, source, CopierJob.name(resource)), again);
    try {
      Job found = own(Job.class, CopierJob.name(resource)).get();
      // This also makes the users of a running copier again.
      List<String> unreadyUsers =
          wanted.users().stream()
              .flatMap(user -> new JobNeeds(client).unreadyUser(user).stream())
              .toList();
      return found == null
          ? start(wanted, standbys, unreadyUsers)
          : follow(found, wanted, standbys);
    } catch (KubernetesClientException e) {
      if (!ApiErrors.isRefusal(e)) {
        throw e;
      }
      return CopierState.down(CopierState.STUCK, "the API server refuses: " + ApiErrors.message(e));
    }
  }

  private CopierState start(CopierJob wanted, OwnStandbys standbys, List<String> unreadyUsers)
      throws IOException {
    KVCluster cluster = wanted.pod().cluster();
    // A keyspace that is made while the copier begins would serve beside the standby.
    Optional<String> keyspace =
        standbys.newest().isPresent()
            ? Optional.empty()
            : new JobNeeds(client)
                .missingKeyspace(
                    cluster,
                    nodes.read(cluster, AdminRoutes.KEYSPACES).keyspaces(),
                    resource.keyspace()::equals);
    if (keyspace.isPresent()) {
      return CopierState.down("KeyspaceNotReady", keyspace.get());
    }
    if (!unreadyUsers.isEmpty()) {
      return CopierState.down("UserNotReady", unreadyUsers.getFirst());
    }
    client.resource(wanted.job()).create();
    return starting();
  }

  private CopierState follow(Job job, CopierJob wanted, OwnStandbys standbys) {
    JobState state = new JobReader(client).state(job);
    boolean isSwitching =
        standbys.newest().filter(found -> StandbyPhase.of(found).isHandingOver()).isPresent();
    if (!wanted.isSameAs(job) && !(isSwitching && hasReadyPod(job))) {
      return replace(job, starting());
    }
    return switch (state) {
      case JobState.Starting _ -> starting();
      case JobState.Stuck(String cause) -> CopierState.down(CopierState.STUCK, cause);
      // Kubernetes would wait for the machine. The next copier takes over (safety rule F2).
      case JobState.Lost(String cause) -> replace(job, retrying(cause));
      case JobState.Running(Optional<String> failure, _) ->
          hasReadyPod(job)
              ? new CopierState.Runs(failure)
              : failure.map(Copier::retrying).orElseGet(this::starting);
      case JobState.Complete _ -> new CopierState.Finished();
      case JobState.Failed(String cause, Set<Integer> exitCodes) ->
          Collections.disjoint(exitCodes, CopierJob.FINAL_EXIT_CODES)
              ? replace(job, retrying(cause))
              : new CopierState.Failed(new Cause("CopierFailed", cause));
    };
  }

  private static boolean hasReadyPod(Job job) {
    return Optional.ofNullable(job.getStatus()).map(JobStatus::getReady).orElse(0) > 0;
  }

  /** The next reconciliation creates the new Job. */
  private CopierState replace(Job job, CopierState meanwhile) {
    client.resource(job).delete();
    return meanwhile;
  }

  private CopierState starting() {
    return CopierState.down(
        CopierState.STARTING, "Job %s starts".formatted(CopierJob.name(resource)));
  }

  private static CopierState retrying(String cause) {
    return CopierState.down(CopierState.RETRYING, cause);
  }

  /** Revokes the copier's tokens, and ends a copier that still waits for its source. */
  void end() {
    own(KVUser.class, CopierJob.name(resource)).delete();
    own(KVUser.class, CopierJob.sourceUserName(resource)).delete();
    own(Job.class, CopierJob.name(resource)).delete();
  }

  private <T extends HasMetadata> Resource<T> own(Class<T> kind, String name) {
    return client.resources(kind).inNamespace(resource.getMetadata().getNamespace()).withName(name);
  }
}
