package dev.kvorum.operator;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.keyspace.KeyspaceReconciler;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.ClusterReconciler;
import dev.kvorum.operator.reconcile.OperatorMetrics;
import dev.kvorum.operator.restore.RestoreReconciler;
import dev.kvorum.operator.standby.StandbyReconciler;
import dev.kvorum.operator.user.UserReconciler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of an operator.
 *
 * @param name the operator's name in the Lease and in Events
 * @param namespaces the namespaces whose clusters it manages; none: all
 * @param leaseNamespace the namespace of the Lease for leader election; empty: no election
 */
public record OperatorSetup(String name, Set<String> namespaces, String leaseNamespace) {

  private static final Logger LOG = System.getLogger(OperatorSetup.class.getName());

  static final String LEASE = "kvorum-operator";

  private static final Duration REQUEST = Duration.ofSeconds(10);

  /** How long the start waits for a watch that has no answer yet. */
  private static final Duration FIRST_LIST = Duration.ofSeconds(5);

  public OperatorSetup {
    namespaces = Set.copyOf(namespaces);
  }

  /**
   * Requests aren't retried by the client: the next reconciliation reads the state again. HTTP/1.1
   * closes the connection of a request that times out; with HTTP/2 all later requests would use the
   * same dead connection.
   */
  public static KubernetesClientBuilder clientBuilder(Config given) {
    Config config =
        new ConfigBuilder(given)
            .withConnectionTimeout((int) REQUEST.toMillis())
            .withRequestTimeout((int) REQUEST.toMillis())
            .withRequestRetryBackoffLimit(0)
            .withHttp2Disable(true)
            .build();
    return new KubernetesClientBuilder()
        .withConfig(config)
        .withKubernetesSerialization(ClientSerialization.create());
  }

  /** Returns an operator that isn't started yet. */
  // With the builder of LeaderElectionConfiguration, an operator that loses the Lease would go on.
  @SuppressWarnings("removal")
  public Operator operator(
      KubernetesClient client, NodeAdminClient admin, OperatorMetrics metrics) {
    var cleanup = new DeletedResourceCleanup();
    Operator operator =
        new Operator(
            settings -> {
              // A watch that is refused tries again for ever, so a namespace may go and come back.
              settings
                  .withKubernetesClient(client)
                  .withMetrics(cleanup)
                  .withCloseClientOnStop(false)
                  .withStopOnInformerErrorDuringStartup(false)
                  .withCacheSyncTimeout(FIRST_LIST);
              if (!leaseNamespace.isEmpty()) {
                settings.withLeaderElectionConfiguration(
                    new LeaderElectionConfiguration(LEASE, leaseNamespace, name));
              }
            });
    cleanup.cover(
        operator.register(
            new ClusterReconciler(client, admin, name, metrics), this::setNamespaces));
    if (isKnown(client, KVKeyspace.class)) {
      operator.register(new KeyspaceReconciler(client, admin, name), this::setNamespaces);
    }
    if (isKnown(client, KVUser.class)) {
      operator.register(new UserReconciler(client, admin, name), this::setNamespaces);
    }
    if (isKnown(client, KVRestore.class)) {
      cleanup.cover(
          operator.register(new RestoreReconciler(client, admin, name), this::setNamespaces));
    }
    if (isKnown(client, KVStandby.class)) {
      cleanup.cover(
          operator.register(new StandbyReconciler(client, admin, name), this::setNamespaces));
    }
    return operator;
  }

  /**
   * Where users apply manifests by hand, the CRD or the roles may still be those of an earlier
   * operator, which knew no keyspaces, users, restores or standbys. A namespace that refuses
   * clusters too says nothing about that: it was deleted, with the operator's RoleBinding.
   */
  private boolean isKnown(KubernetesClient client, Class<? extends HasMetadata> kind) {
    for (String namespace : namespaces.isEmpty() ? Set.of("") : namespaces) {
      Optional<KubernetesClientException> refusal = refusalToList(client, kind, namespace);
      if (refusal.isPresent()
          && (namespace.isEmpty() || refusalToList(client, KVCluster.class, namespace).isEmpty())) {
        LOG.log(
            Level.WARNING,
            "{0}s are not managed until their CRD and the operator''s role are applied, and"
                + " the operator restarts: {1}",
            kind.getSimpleName(),
            refusal.get().getMessage());
        return false;
      }
    }
    return true;
  }

  /**
   * @param namespace empty for all
   */
  private static Optional<KubernetesClientException> refusalToList(
      KubernetesClient client, Class<? extends HasMetadata> kind, String namespace) {
    var resources = client.resources(kind);
    ListOptions one = new ListOptionsBuilder().withLimit(1L).build();
    try {
      (namespace.isEmpty() ? resources.inAnyNamespace() : resources.inNamespace(namespace))
          .list(one);
      return Optional.empty();
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN
          && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
        throw e;
      }
      return Optional.of(e);
    }
  }

  private void setNamespaces(ControllerConfigurationOverrider<?> controller) {
    if (namespaces.isEmpty()) {
      controller.watchingAllNamespaces();
    } else {
      controller.settingNamespaces(namespaces);
    }
  }
}
