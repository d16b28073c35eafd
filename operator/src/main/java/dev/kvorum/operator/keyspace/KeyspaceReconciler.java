package dev.kvorum.operator.keyspace;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceSpec.DeletionPolicy;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.ClusterResources;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.PrimaryUpdateAndCacheUtils;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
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
public final class KeyspaceReconciler implements Reconciler<KVKeyspace> {
  static final String FINALIZER = KVCluster.GROUP + "/drop-keyspace";

  private static final Logger LOG = System.getLogger(KeyspaceReconciler.class.getName());
  private static final Duration WAITING = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(15);
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  private final KubernetesClient client;
  private final ClusterNodes nodes;

  public KeyspaceReconciler(KubernetesClient client, NodeAdminClient admin) {
    this.client = client;
    nodes = new ClusterNodes(client, admin);
  }

  @Override
  public UpdateControl<KVKeyspace> reconcile(KVKeyspace keyspace, Context<KVKeyspace> context) {
    if (context.isPrimaryResourceDeleted()) {
      return UpdateControl.noUpdate();
    }
    boolean hasFinalizer = keyspace.hasFinalizer(FINALIZER);
    if (keyspace.isMarkedForDeletion()) {
      return hasFinalizer ? dropped(keyspace, context) : UpdateControl.noUpdate();
    }
    boolean isToDrop = keyspace.getSpec().deletionPolicy() == DeletionPolicy.DELETE;
    if (isToDrop && !hasFinalizer) {
      PrimaryUpdateAndCacheUtils.addFinalizer(context, FINALIZER);
    } else if (!isToDrop && hasFinalizer) {
      PrimaryUpdateAndCacheUtils.removeFinalizer(context, FINALIZER);
    }
    KeyspaceState state = observe(keyspace);
    return UpdateControl.patchStatus(state.asStatusOf(keyspace))
        .rescheduleAfter(state.isReady() || !state.isAccepted() ? IDLE : WAITING);
  }

  private KeyspaceState observe(KVKeyspace keyspace) {
    Optional<KVKeyspace> older = ClusterResources.olderRival(keyspace, rivals(keyspace));
    if (older.isPresent()) {
      return KeyspaceState.refused(
          "NameTaken",
          "KVKeyspace %s is older and of the same keyspace"
              .formatted(older.get().getMetadata().getName()));
    }
    Optional<KVCluster> cluster = clusterOf(keyspace);
    if (cluster.isEmpty()) {
      return KeyspaceState.waiting(
          "ClusterMissing", "there is no KVCluster " + keyspace.getSpec().cluster());
    }
    try {
      return settled(cluster.get(), DesiredKeyspace.of(keyspace));
    } catch (IOException e) {
      return KeyspaceState.waiting("NoNodeAnswers", String.valueOf(e.getMessage()));
    }
  }

  private KeyspaceState settled(KVCluster cluster, DesiredKeyspace desired) throws IOException {
    String path = path(desired.name());
    AdminResponse current = nodes.ask(cluster, (admin, node) -> admin.get(node, path));
    boolean isThere = current.isSuccess() && desired.isMetBy(current.body());
    if (isThere || !current.isSuccess() && current.status() != NOT_FOUND) {
      return KeyspaceState.of(current);
    }
    AdminResponse changed =
        nodes.ask(cluster, (admin, node) -> admin.put(node, path, desired.body().toString()));
    LOG.log(
        Level.INFO,
        "keyspace {0} of {1}: asked for {2}: HTTP {3}",
        desired.name(),
        cluster.getMetadata().getName(),
        desired.body(),
        changed.status());
    return KeyspaceState.of(changed);
  }

  /** Drops the keyspace, unless its cluster goes too or another resource names it. */
  private UpdateControl<KVKeyspace> dropped(KVKeyspace keyspace, Context<KVKeyspace> context) {
    Optional<KVCluster> cluster = clusterOf(keyspace).filter(each -> !each.isMarkedForDeletion());
    if (cluster.isPresent() && rivals(keyspace).findAny().isEmpty()) {
      String name = keyspace.keyspace();
      String path = path(name) + "?confirm=" + name;
      try {
        AdminResponse end = nodes.ask(cluster.get(), (admin, node) -> admin.delete(node, path));
        if (!end.isSuccess() && end.status() != NOT_FOUND && end.status() != CONFLICT) {
          return stillThere(keyspace, end.why());
        }
      } catch (IOException e) {
        return stillThere(keyspace, String.valueOf(e.getMessage()));
      }
    }
    PrimaryUpdateAndCacheUtils.removeFinalizer(context, FINALIZER);
    return UpdateControl.noUpdate();
  }

  private static UpdateControl<KVKeyspace> stillThere(KVKeyspace keyspace, String why) {
    KeyspaceState state = KeyspaceState.waiting("NotDropped", "it can't be dropped yet: " + why);
    return UpdateControl.patchStatus(state.asStatusOf(keyspace)).rescheduleAfter(WAITING);
  }

  private static String path(String name) {
    return "/admin/keyspaces/" + name;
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
