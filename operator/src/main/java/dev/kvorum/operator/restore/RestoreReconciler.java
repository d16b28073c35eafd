package dev.kvorum.operator.restore;

import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.backup.JobReader;
import dev.kvorum.operator.backup.JobState;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.ApiErrors;
import dev.kvorum.operator.reconcile.ClusterResources;
import dev.kvorum.operator.reconcile.EventPublisher;
import dev.kvorum.operator.reconcile.ResourceProblems;
import dev.kvorum.operator.reconcile.StatusWriter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Starts the Job of each KVRestore, and follows it to its end. */
@ControllerConfiguration(
    name = "kvrestore",
    fieldManager = ObjectNames.OPERATOR,
    // Also after the framework has given up its retries, and for a failure that may yet complete.
    maxReconciliationInterval =
        @MaxReconciliationInterval(interval = 1, timeUnit = TimeUnit.MINUTES))
public final class RestoreReconciler implements Reconciler<KVRestore> {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /** An older KVRestore is a long one, or waits for something that may never come. */
  private static final Duration YOUNG = Duration.ofMinutes(10);

  private static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(15);

  private final KubernetesClient client;
  private final ClusterNodes nodes;
  private final EventPublisher events;
  private final StatusWriter<KVRestoreStatus> statusWriter;

  /**
   * @param identity the operator's name in Events
   */
  public RestoreReconciler(KubernetesClient client, NodeAdminClient admin, String identity) {
    this.client = client;
    nodes = new ClusterNodes(client, admin);
    events = new EventPublisher(client, identity);
    statusWriter = new StatusWriter<>(client, KVRestore.class);
  }

  @Override
  public UpdateControl<KVRestore> reconcile(KVRestore cached, Context<KVRestore> context) {
    if (isSettled(cached)) {
      return UpdateControl.noUpdate();
    }
    // The cache may lack the last status, and a restore that has ended must get no other Job.
    return ClusterResources.current(client, cached)
        .filter(restore -> !isSettled(restore))
        .map(this::reconcileCurrent)
        .orElseGet(UpdateControl::noUpdate);
  }

  /** A restore that has ended keeps its result. */
  @Override
  public ErrorStatusUpdateControl<KVRestore> updateErrorStatus(
      KVRestore cached, Context<KVRestore> context, Exception e) {
    return ResourceProblems.afterFailure(
        client,
        cached,
        e,
        (restore, why) -> {
          RestorePhase phase = RestorePhase.of(restore);
          if (!phase.hasEnded()) {
            report(restore, new RestoreState(phase, ResourceProblems.RECONCILE_FAILED, why));
          }
        });
  }

  private UpdateControl<KVRestore> reconcileCurrent(KVRestore restore) {
    Optional<TargetCluster> cluster =
        ClusterResources.cluster(client, restore, restore.getSpec().cluster())
            .map(found -> new TargetCluster(found, nodes));
    Optional<RestoreState> state =
        RestorePhase.of(restore).hasEnded()
            ? cluster.flatMap(found -> lateCompletion(restore, found))
            : Optional.of(observe(restore, cluster));
    return state.map(each -> report(restore, each)).orElseGet(UpdateControl::noUpdate);
  }

  /** A keyspace that was loading when the Job failed may still take over its name. */
  private static boolean isSettled(KVRestore restore) {
    RestorePhase phase = RestorePhase.of(restore);
    boolean mayComplete =
        phase == RestorePhase.FAILED
            && Optional.ofNullable(restore.getStatus().keyspaces())
                .filter(all -> all.stream().anyMatch(each -> each.phase().equals("loading")))
                .isPresent();
    return restore.isMarkedForDeletion() || (phase.hasEnded() && !mayComplete);
  }

  private static Optional<RestoreState> lateCompletion(KVRestore restore, TargetCluster cluster) {
    try {
      return Optional.of(new RestoreOutcome(restore, cluster, cluster.recordOf(restore)))
          .filter(RestoreOutcome::isCompleted)
          .map(outcome -> outcome.restored().with(outcome.record()));
    } catch (IOException e) {
      return Optional.empty(); // the status says that it is loading, which is all that is known
    }
  }

  private RestoreState observe(KVRestore restore, Optional<TargetCluster> cluster) {
    RestorePhase phase = RestorePhase.of(restore);
    if (restore.specProblem().isPresent()) {
      return new RestoreState(phase, ResourceProblems.INVALID_SPEC, restore.specProblem().get());
    }
    String name = restore.getSpec().cluster();
    try {
      return cluster.isEmpty()
          ? new RestoreState(phase, "ClusterMissing", "there is no KVCluster " + name)
          : advance(restore, cluster.get());
    } catch (IOException e) {
      return new RestoreState(
          phase,
          "ClusterNotReady",
          "KVCluster %s is not ready: %s".formatted(name, e.getMessage()));
    } catch (KubernetesClientException e) {
      if (!ApiErrors.isRefusal(e)) {
        throw e;
      }
      return new RestoreState(
          phase, KVRestoreStatus.STUCK, "the API server refuses: " + ApiErrors.message(e));
    }
  }

  private RestoreState advance(KVRestore restore, TargetCluster cluster) throws IOException {
    // The Job is read first, so that the record is at least as new as its end.
    Optional<Job> job = Optional.ofNullable(own(Job.class, restore).get());
    var outcome = new RestoreOutcome(restore, cluster, cluster.recordOf(restore));
    RestoreState state;
    if (outcome.isCompleted() && job.isPresent()) {
      state = outcome.restoredBy(new JobReader(client).state(job.get()), Instant.now());
    } else if (outcome.isCompleted()) {
      boolean hasRun = RestorePhase.of(restore) == RestorePhase.RUNNING;
      state = hasRun ? outcome.restored() : outcome.restoredEarlier();
    } else if (job.isPresent()) {
      JobState found = new JobReader(client).state(job.get());
      if (found instanceof JobState.Lost) {
        // Kubernetes would wait for the machine. The next Job's run takes over (safety rule B13).
        client.resource(job.get()).delete();
      }
      state = outcome.of(found);
    } else if (cluster.resource().specProblem().isPresent()) {
      // The Job's pod is made from the cluster's spec.
      throw new IOException(cluster.resource().specProblem().get());
    } else {
      state = new RestoreStart(client).attempt(restore, cluster);
    }
    return state.with(outcome.record());
  }

  private UpdateControl<KVRestore> report(KVRestore restore, RestoreState state) {
    if (state.phase().hasEnded() && own(KVUser.class, restore).get() != null) {
      own(KVUser.class, restore).delete(); // revokes the Job's token
    }
    if (state.isNewTo(restore)) {
      events.publish(
          restore, state.isWarning() ? Level.WARNING : Level.INFO, state.reason(), state.message());
    }
    // A resource that is applied again meanwhile must not get the result of the deleted one.
    statusWriter.writeIfUnchanged(restore, state.asStatusOf(restore, Instant.now()));
    UpdateControl<KVRestore> update = UpdateControl.noUpdate();
    return state.phase().hasEnded() ? update : update.rescheduleAfter(pollInterval(restore));
  }

  private static Duration pollInterval(KVRestore restore) {
    Instant created = Instant.parse(restore.getMetadata().getCreationTimestamp());
    return created.plus(YOUNG).isAfter(Instant.now()) ? POLL_INTERVAL : SLOW_POLL_INTERVAL;
  }

  private <T extends HasMetadata> Resource<T> own(Class<T> kind, KVRestore restore) {
    return client
        .resources(kind)
        .inNamespace(restore.getMetadata().getNamespace())
        .withName(RestoreJob.name(restore));
  }
}
