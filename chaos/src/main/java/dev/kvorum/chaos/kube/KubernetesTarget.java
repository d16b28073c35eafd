package dev.kvorum.chaos.kube;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.chaos.outcome.Conclusion;
import dev.kvorum.chaos.run.Target;
import dev.kvorum.chaos.schedule.GracePeriod;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The pods of a {@code KVCluster}. */
public final class KubernetesTarget implements Target {

  private static final int ADMIN_PORT = 9080;
  private static final int ADMIN_TLS_PORT = 9443;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * No strike is due after the verdict, so announcing it may be retried for longer than a strike.
   */
  private static final Duration ANNOUNCING_MAX = Duration.ofMinutes(1);

  private static final long AGAIN_EVERY_MILLIS = 1_000;
  private static final int TOO_MANY_REQUESTS = 429;

  private static final ResourceDefinitionContext KVCLUSTER =
      new ResourceDefinitionContext.Builder()
          .withGroup("kvorum.dev")
          .withVersion("v1alpha1")
          .withKind("KVCluster")
          .withPlural("kvclusters")
          .withNamespaced(true)
          .build();

  private final KubernetesClient client;
  private final String namespace;
  private final String name;
  private final boolean hasTls;
  private List<Node> killedLast = List.of();

  KubernetesTarget(KubernetesClient client, String namespace, String name) {
    this(client, namespace, name, ClusterCredentials.NONE);
  }

  private KubernetesTarget(
      KubernetesClient client, String namespace, String name, ClusterCredentials credentials) {
    hasTls = credentials.ca().isPresent();
    this.client = client;
    this.namespace = namespace;
    this.name = name;
  }

  /** As the pod that this process runs in, or as the user's kubeconfig says elsewhere. */
  public static KubernetesTarget open(
      String namespace, String name, ClusterCredentials credentials) {
    return new KubernetesTarget(client(Config.autoConfigure(null)), namespace, name, credentials);
  }

  /**
   * The client retries only briefly: a strike that fails is tried again anyway, until the next is
   * due.
   */
  static KubernetesClient client(Config access) {
    Config config =
        new ConfigBuilder(access)
            .withConnectionTimeout((int) TIMEOUT.toMillis())
            .withRequestTimeout((int) TIMEOUT.toMillis())
            .withRequestRetryBackoffLimit(1)
            .build();
    return new KubernetesClientBuilder()
        .withConfig(config)
        .withHttpClientFactory(new JdkHttpClientFactory())
        .build();
  }

  @Override
  public String description() {
    return "KVCluster " + namespace + "/" + name;
  }

  @Override
  public List<Node> nodes() throws IOException {
    return pods().stream()
        .filter(KubernetesTarget::runs)
        .map(this::node)
        .sorted(Comparator.comparing(Node::name))
        .toList();
  }

  /** A pod that the operator has removed in a scale-in never comes back. */
  @Override
  public boolean isBack(Node killed, AdminApi admin) throws IOException {
    Optional<Pod> pod =
        pods().stream()
            .filter(each -> each.getMetadata().getName().equals(killed.name()))
            .findAny();
    if (pod.isPresent()) {
      return runs(pod.get()) && Readiness.isPodReady(pod.get());
    }
    int ordinal = Integer.parseInt(killed.name().substring(name.length() + 1));
    return asked(this::resource)
        .map(found -> found.<Number>get("spec", "replicas"))
        .filter(replicas -> ordinal >= replicas.intValue())
        .isPresent();
  }

  private List<Pod> pods() throws IOException {
    String nodes = "kvorum.dev/cluster=" + name + ",app.kubernetes.io/component=node";
    return asked(() -> client.pods().inNamespace(namespace).withLabelSelector(nodes).list())
        .getItems();
  }

  @Override
  public void kill(List<Node> nodes, GracePeriod gracePeriod) throws IOException {
    killedLast = List.copyOf(nodes);
    asked(
        () -> {
          for (Node node : nodes) {
            var pod = client.pods().inNamespace(namespace).withName(node.name());
            switch (gracePeriod) {
              case GracePeriod.Own() -> pod.delete();
              case GracePeriod.Seconds(int seconds) -> pod.withGracePeriod(seconds).delete();
            }
          }
          return nodes;
        });
  }

  /**
   * A deleted pod serves on during its preStop sleep. One without grace is gone from the API at
   * once, but its node runs until the kubelet has killed it, so the last kill's addresses are asked
   * too.
   */
  @Override
  public Set<String> ending(AdminApi admin) throws IOException {
    List<Pod> pods = pods();
    var ending = new TreeSet<String>();
    for (Pod pod : pods) {
      if (pod.getMetadata().getDeletionTimestamp() != null) {
        ending.add(pod.getMetadata().getName());
      }
    }
    List<URI> reused =
        pods.stream().filter(KubernetesTarget::runs).map(pod -> node(pod).admin()).toList();
    for (Node killed : killedLast) {
      if (!ending.contains(killed.name())
          && !reused.contains(killed.admin())
          && admin.isLive(killed.admin())) {
        ending.add(killed.name());
      }
    }
    return ending;
  }

  /** The operator's current step, such as {@code scale} or {@code joining}. */
  @Override
  public Set<String> activities() throws IOException {
    var signs = new TreeSet<String>();
    asked(this::resource)
        .map(found -> found.<String>get("status", "operation", "step"))
        .ifPresent(step -> signs.add(step.toLowerCase(Locale.ROOT)));
    return signs;
  }

  @Override
  public void announce(Conclusion conclusion, String words) throws IOException {
    long until = System.nanoTime() + ANNOUNCING_MAX.toNanos();
    GenericKubernetesResource cluster =
        asked(until, this::resource)
            .orElseThrow(() -> new IOException("there is no " + description()));
    Event verdict = VerdictEvent.of(cluster, conclusion.exit(), words);
    asked(until, () -> created(verdict));
  }

  /** An earlier attempt whose answer was lost may have created it. */
  private Event created(Event verdict) {
    try {
      return client.resource(verdict).create();
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
        return verdict;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private Optional<GenericKubernetesResource> resource() {
    return Optional.ofNullable(
        client.genericKubernetesResources(KVCLUSTER).inNamespace(namespace).withName(name).get());
  }

  /** Whether it runs, has an address and isn't being deleted. */
  private static boolean runs(Pod pod) {
    return pod.getMetadata().getDeletionTimestamp() == null
        && pod.getStatus() != null
        && "Running".equals(pod.getStatus().getPhase())
        && pod.getStatus().getPodIP() != null;
  }

  private Node node(Pod pod) {
    String ip = pod.getStatus().getPodIP();
    String host = ip.contains(":") ? "[" + ip + "]" : ip;
    String admin =
        hasTls ? "https://" + host + ":" + ADMIN_TLS_PORT : "http://" + host + ":" + ADMIN_PORT;
    return new Node(pod.getMetadata().getName(), URI.create(admin));
  }

  private interface Question<T> {
    T ask();
  }

  private static <T> T asked(Question<T> question) throws IOException {
    return asked(System.nanoTime(), question);
  }

  /** Retries until then, as long as the API server doesn't answer. */
  private static <T> T asked(long untilNanos, Question<T> question) throws IOException {
    while (true) {
      try {
        return question.ask();
      } catch (KubernetesClientException e) {
        if (isAnswer(e.getCode()) || System.nanoTime() - untilNanos >= 0) {
          throw new IOException("the API server: " + e.getMessage(), e);
        }
      }
      try {
        TimeUnit.MILLISECONDS.sleep(AGAIN_EVERY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while the API server doesn't answer");
      }
    }
  }

  /** A server that answers "too many requests" wants to be asked again. */
  private static boolean isAnswer(int code) {
    return code / 100 == 4 && code != TOO_MANY_REQUESTS;
  }
}
