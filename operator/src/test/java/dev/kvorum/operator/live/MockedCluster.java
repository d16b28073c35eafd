package dev.kvorum.operator.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.operator.Samples;
import dev.kvorum.operator.live.FakeNodes.Answer;
import dev.kvorum.operator.observe.NodeAdminClient;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.processing.event.source.IndexerResourceCache;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * One fake node and a mock of the API server, for tests that run each reconciliation of a keyspace
 * or user themselves. It needs no Kubernetes.
 */
public final class MockedCluster<S, R extends CustomResource<?, S>> implements AutoCloseable {
  private static final String NAMESPACE = "shop";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final KubernetesMockServer api;
  private final KubernetesClient client;
  private final Map<String, MockedStatus<S>> statuses = new HashMap<>();
  private final Class<R> kind;
  private final Reconciler<R> reconciler;
  private final HttpServer server;
  private final FakeNodes nodes = new FakeNodes(Optional::empty);
  private volatile String lastQuery = "";
  private volatile Optional<Answer> proxyAnswer = Optional.empty();
  private volatile boolean answersReads;

  public MockedCluster(
      KubernetesMockServer api,
      KubernetesClient client,
      Class<R> kind,
      Function<NodeAdminClient, Reconciler<R>> reconciler)
      throws IOException {
    this.api = api;
    this.client = client;
    this.kind = kind;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
    this.reconciler =
        reconciler.apply(
            new NodeAdminClient(
                HttpClient.newBuilder().proxy(ProxySelector.of(server.getAddress())).build(),
                TIMEOUT,
                TIMEOUT));
    client
        .resource(
            Samples.runningPod(client.resource(Samples.cluster("shards: 4")).create(), "127.0.0.1"))
        .create();
  }

  /** Creates a resource or replaces its spec, without a reconciliation. */
  public void write(String name, String spec) {
    R wanted =
        Serialization.unmarshal(
            "metadata: {name: %s}\nspec: {cluster: kv, %s}".formatted(name, spec), kind);
    R before = resource(name).get();
    if (before == null) {
      client.resource(wanted).inNamespace(NAMESPACE).create();
    } else {
      wanted.setMetadata(before.getMetadata());
      wanted.setStatus(before.getStatus());
      client.resource(wanted).update();
    }
  }

  /** Creates a resource as the operator of 0.2.0 left it when it wasn't ready. */
  public void writeAsReleased(String name, String spec, String finalizer, String accepted) {
    write(name, spec);
    R resource = resource(name).get();
    resource.addFinalizer(finalizer);
    resource.setStatus(
        Serialization.unmarshal(
                "status: {conditions: [{type: Accepted, status: '%s', lastTransitionTime: '2026-01-01T00:00:00Z'}]}"
                    .formatted(accepted),
                kind)
            .getStatus());
    client.resource(resource).update();
  }

  /** Writes and reconciles a resource, and returns its status. */
  public JsonNode apply(String name, String spec) throws Exception {
    write(name, spec);
    reconcile(name);
    return Serialization.jsonMapper().valueToTree(resource(name).get().getStatus());
  }

  /** Returns whether the resource is gone after one reconciliation. */
  public boolean delete(String name) throws Exception {
    resource(name).delete();
    if (resource(name).get() != null) {
      reconcile(name);
    }
    return resource(name).get() == null;
  }

  public void reconcile(String name) throws Exception {
    R resource = resource(name).get();
    storingStatus(resource, () -> reconciler.reconcile(resource, context(resource)));
  }

  /** Ends a reconciliation with an exception, and returns the condition {@code Ready}. */
  public JsonNode fail(String name) throws Exception {
    R resource = resource(name).get();
    var failure = new IllegalStateException("a fault");
    storingStatus(
        resource, () -> reconciler.updateErrorStatus(resource, context(resource), failure));
    return RawResource.condition(
        Serialization.jsonMapper().valueToTree(resource(name).get().getStatus()), "Ready");
  }

  private void storingStatus(R resource, Callable<?> reconciliation) throws Exception {
    String name = resource.getMetadata().getName();
    MockedStatus<S> status = statuses.computeIfAbsent(name, _ -> new MockedStatus<>(api, resource));
    reconciliation.call();
    Optional<S> written = status.take();
    if (written.isPresent()) {
      R stored = resource(name).get();
      stored.setStatus(written.get());
      client.resource(stored).update();
    }
  }

  /** Asks the node past the operator. */
  public JsonNode ask(String method, String path, String body) throws IOException {
    return Serialization.jsonMapper().readTree(answer(method, path, body.getBytes(UTF_8)).body());
  }

  public boolean has(String path) throws IOException {
    return ask("GET", path, "").has("name");
  }

  /** Gives a keyspace a phase past the operator. */
  public void setPhase(String keyspace, String phase) {
    nodes.keyspaces().set(keyspace, "phase", phase);
  }

  public FakeStandbys standbys() {
    return nodes.standbys();
  }

  /** The requests with changes that the node has got, as METHOD path. */
  public List<String> changes() {
    return nodes.changes();
  }

  /** Of the operator's last request to the node. */
  public String lastQuery() {
    return lastQuery;
  }

  /** From now on a proxy answers in the node's place. */
  public void intercept(int status) {
    proxyAnswer = Optional.of(new Answer(status, "{}"));
  }

  /** From now on only reads succeed, as on a node without a quorum. */
  public void refuseWrites() {
    intercept(503);
    answersReads = true;
  }

  public void endInterception() {
    answersReads = false;
    proxyAnswer = Optional.empty();
  }

  /** The type and message of each Event with this reason, sorted. */
  public List<String> events(String reason) {
    return client.v1().events().inNamespace(NAMESPACE).list().getItems().stream()
        .filter(event -> event.getReason().equals(reason))
        .map(event -> event.getType() + ": " + event.getMessage())
        .sorted()
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private Resource<R> resource(String name) {
    return client.resources(kind).inNamespace(NAMESPACE).withName(name);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      lastQuery = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
      byte[] request = exchange.getRequestBody().readAllBytes();
      Answer answer =
          proxyAnswer.isPresent() && !(answersReads && exchange.getRequestMethod().equals("GET"))
              ? proxyAnswer.get()
              : answer(exchange.getRequestMethod(), exchange.getRequestURI().getPath(), request);
      byte[] body = answer.body().getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Answer answer(String method, String path, byte[] body) throws IOException {
    return nodes.answer(new FakeNodes.Disk("1", 0), method, path, body);
  }

  @SuppressWarnings("unchecked") // a proxy has no type parameters
  private Context<R> context(R resource) {
    var all = client.resources(kind).inNamespace(NAMESPACE).list().getItems().stream();
    return (Context<R>)
        proxy(
            Context.class,
            Map.of(
                "getClient",
                client,
                "getPrimaryResource",
                resource,
                "isPrimaryResourceDeleted",
                false,
                "getPrimaryCache",
                proxy(IndexerResourceCache.class, Map.of("list", all))));
  }

  private static Object proxy(Class<?> type, Map<String, Object> results) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, _) -> Objects.requireNonNull(results.get(method.getName()), method.getName()));
  }
}
