package dev.kvorum.kvnode.kube;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The API calls that a node makes. Each blocks for some seconds at most, and fails with a {@code
 * KubernetesClientException}.
 */
final class KubernetesApi implements AutoCloseable {

  /** Phases of terminated pods. */
  private static final Set<String> OVER = Set.of("Succeeded", "Failed");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Generic resources instead of the client's model: that has hundreds of classes for a pod, of
   * which a node reads two fields, and each start would load and compile them.
   */
  private static final ResourceDefinitionContext POD = kind("Pod", "pods");

  private static final ResourceDefinitionContext CONFIG_MAP = kind("ConfigMap", "configmaps");

  private final KubernetesClient client;
  private final KubeCluster cluster;

  KubernetesApi(KubernetesClient client, KubeCluster cluster) {
    this.client = client;
    this.cluster = cluster;
  }

  /** Uses the pod's service account, or the user's kubeconfig outside of a cluster. */
  static KubernetesApi open(KubeCluster cluster) {
    return new KubernetesApi(client(Config.autoConfigure(null)), cluster);
  }

  /** Disables the client's own retries, which may take minutes: the caller retries. */
  static KubernetesClient client(Config access) {
    Config config =
        new ConfigBuilder(access)
            .withConnectionTimeout((int) TIMEOUT.toMillis())
            .withRequestTimeout((int) TIMEOUT.toMillis())
            .withRequestRetryBackoffLimit(0)
            .withWatchReconnectLimit(0)
            .build();
    return new KubernetesClientBuilder()
        .withConfig(config)
        .withHttpClientFactory(new JdkHttpClientFactory())
        .build();
  }

  /**
   * @param version the list's resource version, to watch from
   */
  record Pods(List<String> hosts, String version) {}

  /**
   * The addresses of the cluster's pods, except terminated ones and those without an address yet.
   */
  Pods pods() {
    GenericKubernetesResourceList list = clusterPods().list();
    List<String> hosts = list.getItems().stream().flatMap(pod -> host(pod).stream()).toList();
    return new Pods(hosts, list.getMetadata().getResourceVersion());
  }

  /** The bootstrap record as JSON; empty if there is none. */
  Optional<String> record() {
    return Optional.ofNullable(
            client
                .genericKubernetesResources(CONFIG_MAP)
                .inNamespace(cluster.namespace())
                .withName(cluster.recordName())
                .get())
        .map(found -> found.get("data", KubeCluster.RECORD_KEY));
  }

  /**
   * Calls {@code changed} for each change of the cluster's pods after a version, until it is closed
   * or ends by itself. It only signals a change; {@link #pods} returns the current state.
   */
  AutoCloseable watch(String version, Runnable changed, Runnable ended) {
    ListOptions from = new ListOptionsBuilder().withResourceVersion(version).build();
    return clusterPods().watch(from, new ChangeWatcher(changed, ended));
  }

  private record ChangeWatcher(Runnable changed, Runnable ended)
      implements Watcher<GenericKubernetesResource> {
    @Override
    public void eventReceived(Action action, GenericKubernetesResource pod) {
      changed.run();
    }

    @Override
    public void onClose(WatcherException cause) {
      ended.run();
    }

    @Override
    public void onClose() {
      ended.run();
    }
  }

  private FilterWatchListDeletable<
          GenericKubernetesResource,
          GenericKubernetesResourceList,
          Resource<GenericKubernetesResource>>
      clusterPods() {
    return client
        .genericKubernetesResources(POD)
        .inNamespace(cluster.namespace())
        .withLabelSelector(cluster.podSelector());
  }

  private static Optional<String> host(GenericKubernetesResource pod) {
    return Optional.ofNullable(pod.<String>get("status", "podIP"))
        .filter(ip -> !ip.isEmpty())
        .filter(_ -> !OVER.contains(String.valueOf(pod.<Object>get("status", "phase"))));
  }

  private static ResourceDefinitionContext kind(String name, String plural) {
    return new ResourceDefinitionContext.Builder()
        .withVersion("v1")
        .withKind(name)
        .withPlural(plural)
        .withNamespaced(true)
        .build();
  }

  @Override
  public void close() {
    client.close();
  }
}
