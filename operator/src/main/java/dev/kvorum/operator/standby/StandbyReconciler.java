package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbyStatus;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.ClusterResources;
import dev.kvorum.operator.reconcile.EventPublisher;
import dev.kvorum.operator.reconcile.ResourceProblems;
import dev.kvorum.operator.reconcile.StatusWriter;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the copier of each KVStandby and carries out its action, until the standby is promoted. The
 * resource has no finalizer: its deletion ends the copier, and leaves all data as it is.
 */
@ControllerConfiguration(name = "kvstandby", fieldManager = ObjectNames.OPERATOR)
public final class StandbyReconciler implements Reconciler<KVStandby> {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  /** Applications wait for their Service to move. */
  private static final Duration HANDOVER_POLL_INTERVAL = Duration.ofMillis(500);

  private final KubernetesClient client;
  private final ClusterNodes nodes;
  private final EventPublisher events;
  private final StatusWriter<KVStandbyStatus> statusWriter;

  /**
   * @param identity the operator's name in Events
   */
  public StandbyReconciler(KubernetesClient client, NodeAdminClient admin, String identity) {
    this.client = client;
    nodes = new ClusterNodes(client, admin);
    events = new EventPublisher(client, identity);
    statusWriter = new StatusWriter<>(client, KVStandby.class);
  }

  @Override
  public UpdateControl<KVStandby> reconcile(KVStandby cached, Context<KVStandby> context) {
    // The cache may lack the last status, and a promoted standby must get no other copier.
    Optional<KVStandby> current =
        ClusterResources.current(client, cached).filter(found -> !found.isMarkedForDeletion());
    if (current.isEmpty()) {
      return UpdateControl.noUpdate();
    }
    KVStandby resource = current.get();
    if (StandbyPhase.isPromoted(resource)) {
      new Copier(client, nodes, resource).end();
      statusWriter.writeIfUnchanged(resource, StandbyState.repeated(resource));
      return UpdateControl.noUpdate();
    }
    StandbyState state = observe(resource);
    report(resource, state);
    boolean isUrgent = state.phase().isHandingOver() || state.phase() == StandbyPhase.PROMOTED;
    return UpdateControl.<KVStandby>noUpdate()
        .rescheduleAfter(isUrgent ? HANDOVER_POLL_INTERVAL : POLL_INTERVAL);
  }

  @Override
  public ErrorStatusUpdateControl<KVStandby> updateErrorStatus(
      KVStandby cached, Context<KVStandby> context, Exception e) {
    return ResourceProblems.afterFailure(
        client,
        cached,
        e,
        (resource, why) -> {
          if (!StandbyPhase.isPromoted(resource)) {
            report(resource, StandbyState.unseen(resource, ResourceProblems.RECONCILE_FAILED, why));
          }
        });
  }

  private StandbyState observe(KVStandby resource) {
    if (resource.specProblem().isPresent()) {
      return StandbyState.refused(
          resource, ResourceProblems.INVALID_SPEC, resource.specProblem().get());
    }
    String name = resource.getSpec().cluster();
    Optional<KVCluster> cluster = ClusterResources.cluster(client, resource, name);
    if (cluster.isEmpty()) {
      return StandbyState.unseen(resource, "ClusterMissing", "there is no KVCluster " + name);
    }
    Optional<Cause> refusal = rival(resource).or(() -> otherEngine(resource, cluster.get()));
    if (refusal.isPresent()) {
      return StandbyState.refused(resource, refusal.get().reason(), refusal.get().message());
    }
    try {
      return advance(resource, cluster.get());
    } catch (IOException e) {
      return StandbyState.unseen(
          resource,
          "ClusterNotReady",
          "KVCluster %s is not ready: %s".formatted(name, e.getMessage()));
    }
  }

  /** Two copiers of one standby would end each other. */
  private Optional<Cause> rival(KVStandby resource) {
    Stream<KVStandby> rivals =
        client
            .resources(KVStandby.class)
            .inNamespace(resource.getMetadata().getNamespace())
            .list()
            .getItems()
            .stream()
            .filter(each -> each.specProblem().isEmpty() && !each.isMarkedForDeletion())
            .filter(each -> !StandbyPhase.isPromoted(each))
            .filter(each -> each.getSpec().cluster().equals(resource.getSpec().cluster()))
            .filter(each -> each.keyspace().equals(resource.keyspace()));
    return ClusterResources.olderRival(
            resource, rivals, each -> each.getStatus() != null && each.getStatus().id() != null)
        .map(
            older ->
                new Cause(
                    "NameTaken",
                    "KVStandby %s is older and of the same keyspace"
                        .formatted(older.getMetadata().getName())));
  }

  /** The operator takes no step for a cluster whose {@code default} differs from its spec. */
  private static Optional<Cause> otherEngine(KVStandby resource, KVCluster cluster) {
    return Optional.ofNullable(resource.getSpec().engine())
        .filter(
            engine -> resource.keyspace().equals("default") && engine != cluster.getSpec().engine())
        .map(
            _ ->
                new Cause(
                    "EngineDiffers",
                    "the keyspace default must have the engine of its KVCluster, %s: put the standby into a KVCluster with the other engine"
                        .formatted(cluster.getSpec().engine().text())));
  }

  private StandbyState advance(KVStandby resource, KVCluster cluster) throws IOException {
    Optional<KVCluster> source =
        Optional.ofNullable(resource.getSpec().source().cluster())
            .flatMap(name -> ClusterResources.cluster(client, resource, name));
    var service =
        new KeyspaceService(
            client, resource, Stream.concat(Stream.of(cluster), source.stream()).toList());
    var standbys = OwnStandbys.of(resource, nodes.read(cluster, AdminRoutes.STANDBYS).standbys());
    if (standbys.promoted().isPresent()) {
      return promoted(standbys, service, cluster);
    }
    var action = new StandbyAction(nodes, cluster, standbys);
    // A forced promotion must not depend on the copier's Job, which Kubernetes may fail to make in
    // a disaster.
    Optional<StandbyAction.Outcome> forced =
        action.forcesPromotion()
            ? Optional.of(action.carryOut(Optional.empty()))
            : Optional.empty();
    if (forced.orElse(null) instanceof StandbyAction.Outcome.Sent(StandbyPhase next)) {
      return StandbyState.afterAction(standbys, next).withSpec(Optional.empty(), action.again());
    }
    CopierState copier =
        new Copier(client, nodes, resource).keep(cluster, source, standbys, action.again());
    if (copier instanceof CopierState.Finished && standbys.anyPromoted().isPresent()) {
      return promoted(standbys, service, cluster);
    }
    // Only a standby shows that the source is the side that serves.
    Optional<Cause> unmet =
        source.filter(_ -> standbys.newest().isPresent()).flatMap(service::createFor);
    StandbyState state = StandbyState.of(standbys, copier);
    return switch (forced.isPresent()
        ? forced.get()
        : action.carryOut(copier.absence().or(() -> unmet))) {
      case StandbyAction.Outcome.Nothing _ -> state.withSpec(unmet, action.again());
      case StandbyAction.Outcome.Refused(Cause cause) ->
          state.withSpec(Optional.of(cause), action.again());
      case StandbyAction.Outcome.Sent(StandbyPhase next) ->
          StandbyState.afterAction(standbys, next).withSpec(unmet, action.again());
    };
  }

  /** A resource that is applied after the promotion may be an old manifest, and moves nothing. */
  private static StandbyState promoted(
      OwnStandbys standbys, KeyspaceService service, KVCluster cluster) {
    StandbyInfo standby = standbys.anyPromoted().orElseThrow();
    Optional<Cause> unmet =
        standbys.isInStatus(standby) ? service.moveTo(cluster) : service.createFor(cluster);
    return StandbyState.promoted(standby).withSpec(unmet, Optional.empty());
  }

  private void report(KVStandby resource, StandbyState state) {
    KVStandbyStatus status = state.asStatusOf(resource, Instant.now());
    ResourceProblems.warnOfNew(events, resource, status);
    Cause cause = state.cause();
    boolean isWarned =
        state.refusal().equals(Optional.of(cause))
            || cause.reason().equals(ResourceProblems.RECONCILE_FAILED);
    if (state.isNewTo(resource) && !isWarned) {
      events.publish(
          resource,
          state.isWarning() ? Level.WARNING : Level.INFO,
          cause.reason(),
          cause.message());
    }
    // A resource that is applied again meanwhile must not get the result of the deleted one.
    statusWriter.writeIfUnchanged(resource, status);
  }
}
