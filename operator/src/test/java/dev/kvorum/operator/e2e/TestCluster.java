package dev.kvorum.operator.e2e;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A cluster that no other test uses meanwhile: the resource {@code kv} in a namespace of its own,
 * with a host of its own at the ingress. A test that passes and leaves its cluster unchanged hands
 * it on to the next one that applies the same spec, since starting a cluster takes longer than many
 * tests.
 *
 * <pre>{@code
 * cluster.apply("{}");                      // three nodes, four shards
 * cluster.awaitSettled();
 * cluster.change("{'replicas': 5}");        // of the spec, as kubectl patch does; ' stands for "
 * cluster.awaitSettled();
 * }</pre>
 */
final class TestCluster implements AutoCloseable {

  static final String NAME = "kv";

  private static final ObjectMapper JSON = Serialization.jsonMapper();

  private final Installation installation;
  private final String suite;
  private String namespace;
  private Optional<Spare> made = Optional.empty();
  private boolean handedOn;

  /**
   * A running cluster that a test has left.
   *
   * @param words the spec's text as it was applied
   * @param spec the same spec with the API server's defaults
   */
  record Spare(String namespace, String words, KVClusterSpec spec) {}

  /** Creates a namespace, but no cluster yet. */
  TestCluster(Installation installation, String suite) {
    this.installation = installation;
    this.suite = suite;
    this.namespace = "e2e-%s-%04x".formatted(suite, ThreadLocalRandom.current().nextInt(0x10000));
    client()
        .resource(
            new NamespaceBuilder()
                .withNewMetadata()
                .withName(namespace)
                .addToLabels("kvorum.dev/e2e", suite)
                .endMetadata()
                .build())
        .create();
  }

  KubernetesClient client() {
    return installation.client();
  }

  Installation installation() {
    return installation;
  }

  RunSettings settings() {
    return installation.settings();
  }

  String namespace() {
    return namespace;
  }

  /** The host of this cluster at the ingress. */
  String host() {
    return namespace + ".kvorum.test";
  }

  /** Prints a result, which {@code .ci/e2e} shows. */
  void figure(String format, Object... values) {
    System.out.println(suite + ": " + format.formatted(values));
  }

  /**
   * Takes over the cluster of the last test if that applied the same, or creates one.
   *
   * @param spec changes to a small cluster of three nodes and four shards
   */
  void apply(String spec) {
    Optional<Spare> spare = installation.takeSpare(spec);
    if (spare.isPresent()) {
      client().namespaces().withName(namespace).delete();
      namespace = spare.get().namespace();
      made = spare;
    } else {
      applyAnew(spec);
    }
  }

  /** Creates the resource in any case. */
  void applyAnew(String spec) {
    installation.dropSpare();
    KVCluster created = client().resource(wanted(spec)).create();
    made = Optional.of(new Spare(namespace, spec, created.getSpec()));
  }

  /** Deletes the resource, and keeps the namespace. */
  void delete() {
    made = Optional.empty();
    kubectl("delete", "kv", NAME);
  }

  /** Merges this into the spec. */
  void change(String spec) {
    resource()
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":" + spec.replace('\'', '"') + "}");
  }

  /** The resource as the API server has it now. */
  KVCluster now() {
    return Optional.ofNullable(resource().get())
        .orElseThrow(() -> new AssertionError(NAME + " is not there"));
  }

  Resource<Secret> secret(String name) {
    return client().secrets().inNamespace(namespace).withName(name);
  }

  StatefulSet statefulSet() {
    return client().apps().statefulSets().inNamespace(namespace()).withName(NAME).get();
  }

  /** The nodes' pods by ordinal. */
  List<Pod> pods() {
    return client()
        .pods()
        .inNamespace(namespace)
        .withLabels(ObjectNames.selector(NAME))
        .list()
        .getItems()
        .stream()
        .sorted(
            Comparator.comparing((Pod pod) -> pod.getMetadata().getName().length())
                .thenComparing(pod -> pod.getMetadata().getName()))
        .toList();
  }

  /**
   * Deletes the claims of these nodes, kills their pods, and waits for their new, empty volumes.
   */
  void loseVolumes(List<Integer> nodes) {
    var claims = client().persistentVolumeClaims().inNamespace(namespace);
    var pods = client().pods().inNamespace(namespace);
    List<String> lost =
        nodes.stream()
            .map(
                node ->
                    claims.withName(ObjectNames.claim(NAME, node)).require().getMetadata().getUid())
            .toList();
    nodes.forEach(node -> claims.withName(ObjectNames.claim(NAME, node)).delete());
    nodes.forEach(node -> pods.withName(ObjectNames.pod(NAME, node)).withGracePeriod(0).delete());
    for (int node : nodes) {
      Await.found(
          "node %d has another volume".formatted(node),
          () ->
              Optional.ofNullable(claims.withName(ObjectNames.claim(NAME, node)).get())
                  .filter(claim -> !lost.contains(claim.getMetadata().getUid())));
    }
  }

  /** The reason and message of each Event of the resource that has the type Warning. */
  List<String> warnings() {
    return client()
        .v1()
        .events()
        .inNamespace(namespace)
        .withField("involvedObject.uid", now().getMetadata().getUid())
        .withField("type", "Warning")
        .list()
        .getItems()
        .stream()
        .map(event -> event.getReason() + ": " + event.getMessage())
        .toList();
  }

  /** The client port of a node, past the ingress. */
  static URI address(Pod pod) {
    return URI.create("http://" + pod.getStatus().getPodIP() + ":" + ObjectNames.CLIENT_PORT);
  }

  /** Runs {@code kv} in the pod of a node, and returns what it prints. */
  String kv(int node, String... words) {
    return exec(node, after(List.of("kv"), words));
  }

  String exec(int node, String... words) {
    return kubectl(after(List.of("exec", "--container=kvnode", NAME + "-" + node, "--"), words));
  }

  String kubectl(String... words) {
    try {
      return Command.kubectl(after(List.of("--namespace=" + namespace), words));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  private static String[] after(List<String> first, String... words) {
    return Stream.concat(first.stream(), Stream.of(words)).toArray(String[]::new);
  }

  /** Waits until the cluster matches its newest spec and no operation runs. */
  Duration awaitSettled() {
    return await("all is as the spec wants it", TestCluster::unsettled);
  }

  /** Waits until all nodes of the newest spec serve. */
  Duration awaitReady() {
    return await(
        "all nodes serve",
        now -> isSeen(now) && is(now, "Ready") ? Optional.empty() : Optional.of(words(now)));
  }

  /** Waits until a condition for the newest spec has this status and a message that matches. */
  Duration awaitCondition(String type, boolean status, String message) {
    return await(
        "%s is %s, with a message like '%s'".formatted(type, status, message),
        now ->
            isSeen(now)
                    && condition(now, type)
                        .filter(each -> each.getStatus().equals(status ? "True" : "False"))
                        .filter(each -> each.getMessage().matches("(?s).*" + message + ".*"))
                        .isPresent()
                ? Optional.empty()
                : Optional.of(words(now)));
  }

  /**
   * @param lacking describes what is still missing; empty once the condition holds
   */
  Duration await(String what, Function<KVCluster, Optional<String>> lacking) {
    return Await.until(what, Await.LONG, () -> lacking.apply(now()));
  }

  /** The pods' names and uids. */
  List<String> identities() {
    return pods().stream()
        .map(pod -> pod.getMetadata().getName() + " " + pod.getMetadata().getUid())
        .toList();
  }

  /** Leaves the cluster to the next test if it is unchanged. */
  void handOn() {
    made.filter(spare -> spare.spec().equals(now().getSpec()) && unsettled(now()).isEmpty())
        .ifPresent(
            spare -> {
              installation.keep(spare);
              handedOn = true;
            });
  }

  @Override
  public void close() {
    if (!handedOn) {
      remove(client(), namespace);
    }
  }

  /**
   * Deletes a namespace without waiting for the end: pods are killed at once, the rest is deleted
   * in the background.
   */
  static void remove(KubernetesClient client, String namespace) {
    client
        .resources(KVCluster.class)
        .inNamespace(namespace)
        .withName(NAME)
        .withPropagationPolicy(DeletionPropagation.BACKGROUND)
        .delete();
    // Their finalizers need an operator, which may be uninstalled next.
    client.resources(KVUser.class).inNamespace(namespace).withTimeout(1, TimeUnit.MINUTES).delete();
    client.namespaces().withName(namespace).delete();
    client.pods().inNamespace(namespace).withGracePeriod(0).delete();
  }

  Resource<KVCluster> resource() {
    return client().resources(KVCluster.class).inNamespace(namespace).withName(NAME);
  }

  static Optional<Condition> condition(KVCluster now, String type) {
    return Optional.ofNullable(now.getStatus())
        .flatMap(
            status ->
                status.conditions().stream()
                    .filter(each -> each.getType().equals(type))
                    .findFirst());
  }

  private static boolean is(KVCluster now, String type) {
    return condition(now, type).filter(each -> each.getStatus().equals("True")).isPresent();
  }

  private static boolean isSeen(KVCluster now) {
    return now.getStatus() != null
        && now.getMetadata().getGeneration().equals(now.getStatus().observedGeneration());
  }

  private static Optional<String> unsettled(KVCluster now) {
    boolean settled =
        isSeen(now)
            && is(now, "Ready")
            && is(now, "Accepted")
            && !is(now, "Degraded")
            && now.getStatus().operation().phase().equals("Idle");
    return settled ? Optional.empty() : Optional.of(words(now));
  }

  private static String words(KVCluster now) {
    KVClusterStatus status = now.getStatus();
    if (status == null) {
      return "no status";
    }
    var words = new StringBuilder();
    words.append(
        "generation %d of %d"
            .formatted(status.observedGeneration(), now.getMetadata().getGeneration()));
    status
        .conditions()
        .forEach(
            each ->
                words.append(
                    "; %s %s, %s: %s"
                        .formatted(
                            each.getType(),
                            each.getStatus(),
                            each.getReason(),
                            each.getMessage())));
    return words.append("; ").append(status.operation()).toString();
  }

  private KVCluster wanted(String different) {
    try {
      ObjectNode spec = (ObjectNode) JSON.readTree(small());
      JSON.readerForUpdating(spec).readValue(different.replace('\'', '"'));
      ObjectNode whole = JSON.createObjectNode();
      whole.put("apiVersion", "kvorum.dev/v1alpha1").put("kind", "KVCluster");
      whole.putObject("metadata").put("name", NAME).put("namespace", namespace);
      whole.set("spec", (JsonNode) spec);
      return JSON.treeToValue(whole, KVCluster.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(different, e);
    }
  }

  private String small() {
    return """
    {"replicas": 3, "shards": 4, "image": "%s", "storage": {"size": "256Mi", "chown": true},
     "resources": {"requests": {"cpu": "50m", "memory": "256Mi"}, "limits": {"memory": "512Mi"}},
     "ingress": {"enabled": true, "plain": true, "host": "%s"}}
    """
        .formatted(settings().nodeImage(), host());
  }
}
