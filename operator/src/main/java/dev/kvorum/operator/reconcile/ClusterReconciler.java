package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.api.KVClusterStatus.ReceiptView;
import dev.kvorum.operator.api.Storage;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.model.SecurityRollout;
import dev.kvorum.operator.model.SupportingObjects;
import dev.kvorum.operator.model.ZoneSpreading;
import dev.kvorum.operator.observe.ExpansionRefusals;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.observe.Observer;
import dev.kvorum.operator.observe.SecurityRolloutReader;
import dev.kvorum.operator.plan.DataOwner;
import dev.kvorum.operator.plan.DesiredState;
import dev.kvorum.operator.plan.Evictions;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.OlderCluster;
import dev.kvorum.operator.plan.Planner;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import dev.kvorum.operator.tls.CertificateState;
import dev.kvorum.operator.tls.ClusterCertificates;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reconciles a cluster: observes it, plans, executes one step and writes the status. */
@ControllerConfiguration(
    name = "kvcluster",
    fieldManager = ServerSideApply.FIELD_MANAGER,
    maxReconciliationInterval =
        @MaxReconciliationInterval(interval = 30, timeUnit = TimeUnit.SECONDS))
public final class ClusterReconciler implements Reconciler<KVCluster> {

  /** After a step, to observe its effect at once. */
  private static final Duration SOON = Duration.ofMillis(500);

  /** While waiting for nodes, whose progress causes no events at the API server. */
  private static final Duration WAITING = Duration.ofSeconds(2);

  private static final Duration IDLE = Duration.ofSeconds(15);

  private final KubernetesClient client;
  private final NodeAdminClient admin;
  private final Observer observer;
  private final ServerSideApply serverSideApply;
  private final OptionalObjects optionalObjects;
  private final StepExecutor stepExecutor;
  private final DataRetention dataRetention;
  private final LastOperation lastOperation;
  private final ClusterCertificates certificates;
  private final OrphanedUsers orphanedUsers;
  private final LeaderZones leaderZones;
  private final ScheduledBackups scheduledBackups;
  private final ClusterTopology topology;
  private final StatusWriter<KVClusterStatus> statusWriter;
  private final EventPublisher eventPublisher;
  private final OperatorMetrics metrics;

  /** The framework's cache, which can be read once reconciliations have begun. */
  private volatile Supplier<Stream<KVCluster>> clusters = Stream::empty;

  public ClusterReconciler(
      KubernetesClient client, NodeAdminClient admin, String identity, OperatorMetrics metrics) {
    ExpansionRefusals refusals = new ExpansionRefusals(System::nanoTime);
    this.client = client;
    this.admin = admin;
    this.observer = new Observer(client, admin, refusals);
    this.serverSideApply = new ServerSideApply(client);
    this.optionalObjects =
        new OptionalObjects(
            client, serverSideApply, new OptionalKinds(client, serverSideApply, System::nanoTime));
    this.stepExecutor = new StepExecutor(client, admin, serverSideApply, refusals);
    this.dataRetention = new DataRetention(client);
    this.lastOperation = new LastOperation(admin);
    this.certificates = new ClusterCertificates(client);
    this.eventPublisher = new EventPublisher(client, identity);
    this.orphanedUsers = new OrphanedUsers(client, admin, eventPublisher);
    this.scheduledBackups = new ScheduledBackups(client, serverSideApply, eventPublisher);
    MachineZones zones = new MachineZones(client, System::nanoTime);
    this.leaderZones = new LeaderZones(zones, admin);
    this.topology = new ClusterTopology(zones, admin);
    this.statusWriter = new StatusWriter<>(client, KVCluster.class);
    this.metrics = metrics;
  }

  @Override
  public List<EventSource<?, KVCluster>> prepareEventSources(
      EventSourceContext<KVCluster> context) {
    clusters = context.getPrimaryCache()::list;
    return List.of(
        changesOf(Pod.class, context),
        changesOf(StatefulSet.class, context),
        changesOf(PersistentVolumeClaim.class, context));
  }

  private static <T extends HasMetadata> EventSource<T, KVCluster> changesOf(
      Class<T> type, EventSourceContext<KVCluster> context) {
    return new InformerEventSource<>(
        InformerEventSourceConfiguration.from(type, KVCluster.class)
            .withLabelSelector(ObjectNames.CLUSTER_LABEL)
            .withSecondaryToPrimaryMapper(ClusterReconciler::clusterOf)
            .build(),
        context);
  }

  private static Set<ResourceID> clusterOf(HasMetadata object) {
    var metadata = object.getMetadata();
    return Set.of(
        new ResourceID(
            metadata.getLabels().get(ObjectNames.CLUSTER_LABEL), metadata.getNamespace()));
  }

  @Override
  public UpdateControl<KVCluster> reconcile(KVCluster cached, Context<KVCluster> context) {
    metrics.follow(clusters);
    forgetDeletedClusters();
    return observer
        .current(cached)
        .map(
            cluster ->
                cluster
                    .specProblem()
                    .map(problem -> refuse(cluster, problem))
                    .orElseGet(() -> reconcile(cluster)))
        .orElseGet(() -> UpdateControl.<KVCluster>noUpdate().rescheduleAfter(IDLE));
  }

  /** A cluster has no finalizer, so its deletion causes no reconciliation. */
  private void forgetDeletedClusters() {
    Set<String> existing =
        clusters.get().map(each -> each.getMetadata().getUid()).collect(Collectors.toSet());
    eventPublisher.forgetAllExcept(existing);
    serverSideApply.forgetAllExcept(existing);
  }

  /** Leaves the nodes as they are. A user who sets Retain may delete the cluster next. */
  private UpdateControl<KVCluster> refuse(KVCluster cluster, String problem) {
    long begun = System.nanoTime();
    Storage storage = cluster.getSpec().storage();
    if (storage == null || storage.retain() == Storage.Retention.RETAIN) {
      dataRetention.release(cluster);
    }
    metrics.reconciled(
        new StepOutcome(StepOutcome.Phase.REFUSED, ResourceProblems.INVALID_SPEC, problem),
        System.nanoTime() - begun);
    report(cluster, UnobservedStatus.ofInvalidSpec(cluster, problem, Instant.now()));
    return UpdateControl.<KVCluster>noUpdate().rescheduleAfter(IDLE);
  }

  private void report(KVCluster cluster, KVClusterStatus status) {
    ResourceProblems.warnOfNew(eventPublisher, cluster, status);
    statusWriter.writeUnlessReplaced(cluster, status);
  }

  private UpdateControl<KVCluster> reconcile(KVCluster resource) {
    long begun = System.nanoTime();
    Observation observation = observer.observe(resource);
    KVCluster cluster = ZoneSpreading.decided(resource, observation.record(), observation.set());
    Optional<StepOutcome> conflict =
        Ownership.findConflict(cluster, observation)
            .or(() -> RetainedData.of(cluster, observation));
    SecurityRollout rollout = SecurityRolloutReader.of(cluster, observation);
    DataOwner owner = DataOwner.of(DesiredStates.of(cluster), observation.observed());
    CertificateState certificate =
        rollout
            .forServices()
            .secret()
            .filter(_ -> conflict.isEmpty())
            .map(
                secret ->
                    certificates.reconcile(
                        cluster, owner, secret, observation.serials(), Instant.now()))
            .orElseGet(CertificateState.Unused::new);
    StepSecurity stage = new StepSecurity(cluster, rollout, certificate);
    DesiredState desiredState = DesiredStates.of(stage.forPods());
    StepOutcome stepOutcome = conflict.orElseGet(() -> step(stage, desiredState, observation));
    if (conflict.isEmpty() && observation.record().isPresent()) {
      observation
          .level()
          .ifPresent(level -> new JournalWriter(client).level(observation.record().get(), level));
    }
    boolean isManaged = conflict.isEmpty() && observation.isManaged(cluster);
    if (isManaged) {
      stepOutcome = withInitialRestore(stage.forJobs(), observation, stepOutcome);
    }
    BackupReport backups = scheduledBackups.reconcile(stage.forJobs(), observation, Instant.now());
    stepOutcome =
        stepOutcome.withUnmet(
            Stream.concat(stepOutcome.unmet().stream(), backups.unmet().stream()).toList());
    eventPublisher.publish(cluster, stepOutcome);
    var security = new SecurityConditions(cluster, rollout, certificate, observation);
    security
        .expiring(Instant.now())
        .ifPresent(warning -> eventPublisher.warn(cluster, "CertificateExpiring", warning));
    if (isManaged && rollout.wanted().access() != Access.Mode.OPEN) {
      observation.contact().ifPresent(node -> orphanedUsers.remove(cluster, node));
    }
    metrics.reconciled(stepOutcome, System.nanoTime() - begun);
    boolean rests = stepOutcome.phase() == StepOutcome.Phase.IDLE;
    Optional<ReceiptView> receipt = rests ? lastOperation.last(observation) : Optional.empty();
    KVClusterStatus status =
        StatusView.of(security, desiredState, stepOutcome, receipt, backups, Instant.now());
    HasConditions.find(status, "Degraded")
        .filter(found -> found.getReason().equals(Reason.NODE_DOWN.word()))
        .filter(_ -> observation.observed().cluster().isPresent())
        .filter(found -> !ConditionMetadata.of(cluster, Instant.now()).before().contains(found))
        .ifPresent(
            found ->
                eventPublisher.publish(cluster, Level.WARNING, "Degraded", found.getMessage()));
    if (stepOutcome.phase() != StepOutcome.Phase.REFUSED) { // a refused step has its Event
      ResourceProblems.warnOfNew(eventPublisher, cluster, status);
    }
    new WarningConditions(observation.warnings(), ConditionMetadata.of(cluster, Instant.now()))
        .newFindings()
        .forEach(
            each -> eventPublisher.publish(cluster, Level.WARNING, each.reason(), each.message()));
    statusWriter.writeUnlessReplaced(cluster, status);
    return UpdateControl.<KVCluster>noUpdate().rescheduleAfter(nextDelay(stepOutcome));
  }

  /** The restore goes on beside other steps, and its outcome is shown where there is none. */
  private StepOutcome withInitialRestore(
      KVCluster cluster, Observation observation, StepOutcome other) {
    if (!InitialRestore.isAwaited(cluster, observation)
        || observation.record().isEmpty()
        || observation.contact().isEmpty()) {
      return other;
    }
    StepOutcome restore =
        new InitialRestore(client, admin, eventPublisher, cluster, observation.record().get())
            .advance(observation.contact().get());
    return other.phase() == StepOutcome.Phase.IDLE || restore.phase() != StepOutcome.Phase.WAITING
        ? restore.withUnmet(other.unmet())
        : other;
  }

  /** Reports a failure: otherwise the status of the last successful reconciliation would stay. */
  @Override
  public ErrorStatusUpdateControl<KVCluster> updateErrorStatus(
      KVCluster cached, Context<KVCluster> context, Exception e) {
    metrics.failed(Conditions.OBSERVATION_FAILED);
    // The cache may lack the last status, which this one would then erase.
    return ResourceProblems.afterFailure(
        cached,
        e,
        why ->
            observer
                .current(cached)
                .ifPresent(
                    cluster ->
                        report(cluster, UnobservedStatus.ofFailure(cluster, why, Instant.now()))));
  }

  private StepOutcome step(StepSecurity stage, DesiredState desiredState, Observation observation) {
    KVCluster cluster = stage.forPods();
    Step step = stage.unlessUnfinished(Planner.next(desiredState, observation.observed()));
    List<Step.Refuse> unmet = new ArrayList<>(stage.unmet());
    Planner.unmet(desiredState, observation.observed()).ifPresent(unmet::add);
    observation
        .set()
        .flatMap(
            set ->
                optionalObjects.budget(
                    cluster,
                    set.getSpec().getReplicas(),
                    Evictions.of(desiredState, observation.observed())))
        .ifPresent(unmet::add);
    try {
      // Before anything is refused, and also while paused: a user who sets Retain may delete the
      // cluster next.
      dataRetention.updateOwners(cluster, observation);
      observation.record().ifPresent(dataRetention::protectFromPruning);
      Optional<Step.Refuse> refused =
          desiredState.pause() ? Optional.empty() : needed(stage, desiredState, step, observation);
      if (refused.isPresent()) {
        return StepOutcome.refused(refused.get()).withUnmet(unmet);
      }
    } catch (KubernetesClientException e) {
      StepOutcome stepOutcome =
          ApiErrors.isConflict(e)
              ? StepOutcome.overtaken(e)
              : new StepOutcome(
                  StepOutcome.Phase.FAILED,
                  Reason.APPLY_FAILED.word(),
                  String.valueOf(e.getMessage()));
      return stepOutcome.withUnmet(unmet);
    }
    if (observation.isManaged(cluster)) {
      unmet.addAll(optionalObjects.reconcile(stage.forServices()));
      topology.reconcile(cluster, observation).ifPresent(unmet::add);
      optionalObjects.commonMetadata(stage.cluster(), observation).ifPresent(unmet::add);
      leaderZones.reconcile(cluster, observation).ifPresent(unmet::add);
    }
    return stepExecutor.execute(step, cluster, observation).withUnmet(unmet);
  }

  /** Applies the objects without which pods can't run. If one is refused, no step is taken. */
  private Optional<Step.Refuse> needed(
      StepSecurity stage, DesiredState desiredState, Step step, Observation observation) {
    ObservedState seen = observation.observed();
    if (OlderCluster.isHeld(seen) && !OlderCluster.isUpgrading(desiredState, seen)) {
      return Optional.empty();
    }
    KVCluster cluster = stage.forServices();
    return SupportingObjects.needed(cluster).stream()
        .flatMap(each -> serverSideApply.applyUnlessRecent(cluster, each).stream())
        .findFirst()
        .or(stage::blocker)
        // The NetworkPolicy must exist before the first pods do.
        .or(
            () ->
                observation.set().isEmpty()
                    ? optionalObjects.networkPolicy(cluster)
                    : Optional.empty())
        // A Scale writes the whole StatefulSet for the version that was observed; a write before it
        // would change that version.
        .or(
            () ->
                step instanceof Step.Scale
                    ? Optional.empty()
                    : refreshed(stage.forPods(), observation));
  }

  private Optional<Step.Refuse> refreshed(KVCluster cluster, Observation observation) {
    return observation.set().flatMap(set -> stepExecutor.refresh(cluster, set));
  }

  private static Duration nextDelay(StepOutcome stepOutcome) {
    return switch (stepOutcome.phase()) {
      case IDLE, REFUSED -> IDLE;
      case DONE -> SOON;
      case WAITING -> stepOutcome.waitsFor(Reason.PAUSED) ? IDLE : WAITING;
      case FAILED -> ResourceProblems.AFTER_FAILURE;
    };
  }
}
