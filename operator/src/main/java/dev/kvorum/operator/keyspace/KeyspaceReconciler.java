package dev.kvorum.operator.keyspace;

import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceSpec.DeletionPolicy;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.KeyspacePhases;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.ClusterResources;
import dev.kvorum.operator.reconcile.EventPublisher;
import dev.kvorum.operator.reconcile.ResourceProblems;
import dev.kvorum.operator.reconcile.StatusWriter;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.PrimaryUpdateAndCacheUtils;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes keyspaces and keeps their settings. Only resources that drop their keyspace when they are
 * deleted have a finalizer, so all events come here, deletions too.
 */
@ControllerConfiguration(
    name = "kvkeyspace",
    fieldManager = ObjectNames.OPERATOR,
    triggerReconcilerOnAllEvents = true)
// The successor of PrimaryUpdateAndCacheUtils fills a cache that can list deleted resources.
@SuppressWarnings("removal")
public final class KeyspaceReconciler implements Reconciler<KVKeyspace> {
  static final String FINALIZER = KVCluster.GROUP + "/drop-keyspace";

  private static final Logger LOG = System.getLogger(KeyspaceReconciler.class.getName());
  private static final Duration WAITING = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(15);
  private static final int NOT_FOUND = 404;

  private final KubernetesClient client;
  private final ClusterNodes nodes;
  private final EventPublisher events;
  private final KeyspaceDrop drop;
  private final StatusWriter<KVKeyspaceStatus> statusWriter;

  /**
   * @param identity the operator's name in Events
   */
  public KeyspaceReconciler(KubernetesClient client, NodeAdminClient admin, String identity) {
    this.client = client;
    nodes = new ClusterNodes(client, admin);
    events = new EventPublisher(client, identity);
    drop = new KeyspaceDrop(nodes, events);
    statusWriter = new StatusWriter<>(client, KVKeyspace.class);
  }

  @Override
  public UpdateControl<KVKeyspace> reconcile(KVKeyspace cached, Context<KVKeyspace> context) {
    if (context.isPrimaryResourceDeleted()) {
      return UpdateControl.noUpdate();
    }
    // The cache may lack the last status, which decides about a drop.
    return ClusterResources.current(client, cached)
        .map(keyspace -> reconcileCurrent(keyspace, context))
        .orElseGet(UpdateControl::noUpdate);
  }

  @Override
  public ErrorStatusUpdateControl<KVKeyspace> updateErrorStatus(
      KVKeyspace cached, Context<KVKeyspace> context, Exception e) {
    return ResourceProblems.afterFailure(
        client,
        cached,
        e,
        (keyspace, why) -> status(keyspace, KeyspaceState.failed(keyspace, why), List.of()));
  }

  private UpdateControl<KVKeyspace> reconcileCurrent(
      KVKeyspace keyspace, Context<KVKeyspace> context) {
    if (keyspace.isMarkedForDeletion()) {
      return keyspace.hasFinalizer(FINALIZER)
          ? deleted(keyspace, context)
          : UpdateControl.noUpdate();
    }
    Optional<KVCluster> cluster = clusterOf(keyspace);
    KeyspaceState state =
        keyspace
            .specProblem()
            .map(problem -> KeyspaceState.refused(ResourceProblems.INVALID_SPEC, problem))
            .orElseGet(() -> observe(keyspace, cluster));
    updateFinalizer(keyspace, state, context);
    return status(
        keyspace,
        state,
        state
            .settings()
            .map(settings -> KeyspaceWarning.of(keyspace, cluster.orElseThrow(), settings))
            .orElse(List.of()));
  }

  /** Only an accepted resource gets the finalizer. */
  private static void updateFinalizer(
      KVKeyspace keyspace, KeyspaceState state, Context<KVKeyspace> context) {
    boolean has = keyspace.hasFinalizer(FINALIZER);
    RecordedStatus recorded = RecordedStatus.of(keyspace);
    boolean isAccepted = state.isAccepted() && state.acceptedId().or(recorded::id).isPresent();
    boolean needs = isToDrop(keyspace) && (isAccepted || has && recorded.mayOwnKeyspace());
    if (needs && !has) {
      PrimaryUpdateAndCacheUtils.addFinalizer(context, FINALIZER);
    } else if (has && !needs) {
      PrimaryUpdateAndCacheUtils.removeFinalizer(context, FINALIZER);
    }
  }

  private static boolean isToDrop(KVKeyspace keyspace) {
    return keyspace.getSpec().deletionPolicy() == DeletionPolicy.DELETE;
  }

  private KeyspaceState observe(KVKeyspace keyspace, Optional<KVCluster> cluster) {
    Optional<KVKeyspace> older =
        ClusterResources.olderRival(
            keyspace, rivals(keyspace), each -> RecordedStatus.of(each).id().isPresent());
    if (older.isPresent()) {
      return KeyspaceState.refused(
          KeyspaceState.NAME_TAKEN,
          "KVKeyspace %s is older and of the same keyspace"
              .formatted(older.get().getMetadata().getName()));
    }
    if (cluster.isEmpty()) {
      return KeyspaceState.waiting(
          "ClusterMissing", "there is no KVCluster " + keyspace.getSpec().cluster());
    }
    try {
      return settled(cluster.get(), keyspace);
    } catch (IOException e) {
      return KeyspaceState.waiting("NoNodeAnswers", String.valueOf(e.getMessage()));
    }
  }

  private KeyspaceState settled(KVCluster cluster, KVKeyspace resource) throws IOException {
    DesiredKeyspace desired = DesiredKeyspace.of(resource);
    AdminResponse<KeyspaceInfo> current =
        nodes.ask(cluster, AdminRoutes.KEYSPACE.of(desired.name()));
    if (!current.isSuccess() && current.status() != NOT_FOUND) {
      return KeyspaceState.of(current);
    }
    Optional<KeyspaceInfo> found =
        current.isSuccess() ? Optional.of(current.value()) : Optional.empty();
    Optional<KeyspaceState> untouchable =
        found.isPresent()
            ? KeyspaceState.handedOver(found.get())
            : reserved(cluster, desired).or(() -> KeyspaceState.afterStandby(resource));
    if (untouchable.isPresent()) {
      return untouchable.get();
    }
    if (found.filter(desired::isMetBy).isPresent()) {
      return KeyspaceState.of(current);
    }
    KeyspaceSettings change = desired.changeOf(found);
    AdminResponse<KeyspaceInfo> changed =
        nodes.ask(cluster, AdminRoutes.PUT_KEYSPACE.with(change, desired.name()));
    LOG.log(
        Level.INFO,
        "keyspace {0} of {1}: asked for {2}: HTTP {3}",
        desired.name(),
        cluster.getMetadata().getName(),
        AdminJson.write(change),
        changed.status());
    return KeyspaceState.of(changed).orAsIn(current);
  }

  /** The nodes refuse to make a keyspace with a name that a standby is to get. */
  private Optional<KeyspaceState> reserved(KVCluster cluster, DesiredKeyspace desired)
      throws IOException {
    return nodes.read(cluster, AdminRoutes.KEYSPACES).keyspaces().stream()
        .filter(each -> KeyspacePhases.isStandbyOf(desired.name(), each))
        .findFirst()
        .map(KeyspaceState::reserved);
  }

  private UpdateControl<KVKeyspace> deleted(KVKeyspace keyspace, Context<KVKeyspace> context) {
    if (isToDrop(keyspace)) {
      try {
        drop.run(keyspace, clusterOf(keyspace), rivals(keyspace).toList());
      } catch (IOException e) {
        String why = "no node has confirmed the drop yet: " + e.getMessage();
        return status(keyspace, KeyspaceState.waiting("NotDropped", why), List.of());
      }
    }
    PrimaryUpdateAndCacheUtils.removeFinalizer(context, FINALIZER);
    return UpdateControl.noUpdate();
  }

  private UpdateControl<KVKeyspace> status(
      KVKeyspace keyspace, KeyspaceState state, List<KeyspaceWarning> warnings) {
    warnings.stream()
        .filter(warning -> !RecordedStatus.of(keyspace).shows(warning))
        .forEach(
            warning ->
                events.publish(keyspace, Level.WARNING, warning.reason(), warning.message()));
    KVKeyspaceStatus status = state.asStatusOf(keyspace, warnings);
    ResourceProblems.warnOfNew(events, keyspace, status);
    statusWriter.write(keyspace, status);
    return UpdateControl.<KVKeyspace>noUpdate().rescheduleAfter(state.isLasting() ? IDLE : WAITING);
  }

  private Optional<KVCluster> clusterOf(KVKeyspace keyspace) {
    return ClusterResources.cluster(client, keyspace, keyspace.getSpec().cluster());
  }

  /** The other resources of the same keyspace that are to stay. */
  private Stream<KVKeyspace> rivals(KVKeyspace keyspace) {
    ObjectMeta own = keyspace.getMetadata();
    return client
        .resources(KVKeyspace.class)
        .inNamespace(own.getNamespace())
        .list()
        .getItems()
        .stream()
        .filter(each -> !each.getMetadata().getUid().equals(own.getUid()))
        .filter(each -> !each.isMarkedForDeletion())
        .filter(each -> each.getSpec().cluster().equals(keyspace.getSpec().cluster()))
        .filter(each -> each.keyspace().equals(keyspace.keyspace()));
  }
}
