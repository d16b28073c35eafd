package dev.kvorum.operator;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A training run for the JVM's AOT cache. It starts the operator against a mock API server with one
 * cluster, lets it reconcile a few times, and exits. The image's build records the classes that a
 * start loads.
 *
 * <pre>{@code
 * java -XX:AOTCacheOutput=operator.aot -cp operator.jar dev.kvorum.operator.StartupTraining
 * }</pre>
 */
public final class StartupTraining {

  private static final System.Logger LOG = System.getLogger(StartupTraining.class.getName());
  private static final int FAILED = 3;
  private static final int RECONCILIATIONS = 5;

  /** Long enough for a busy build machine. */
  private static final long TIMEOUT_SECONDS = 120;

  private static final String CLUSTERS = "/kvclusters";

  private static final Pattern LISTS =
      Pattern.compile(".*/(kvclusters|pods|statefulsets|persistentvolumeclaims)");

  private static final String LIST =
      """
      {"kind":"List","apiVersion":"v1","metadata":{"resourceVersion":"1"},"items":[%s]}\
      """;

  private static final String CLUSTER =
      """
      {"apiVersion":"kvorum.dev/v1alpha1","kind":"KVCluster",
       "metadata":{"name":"kv","namespace":"training","uid":"1","generation":1,"resourceVersion":"1"},
       "spec":{"storage":{"size":"1Gi"},"ingress":{"enabled":true}}}\
      """;

  private static final String MAY_DO_ALL =
      """
      {"kind":"SelfSubjectRulesReview","apiVersion":"authorization.k8s.io/v1","spec":{},
       "status":{"incomplete":false,"nonResourceRules":[],
       "resourceRules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]}}\
      """;

  private static final String NOT_FOUND =
      """
      {"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","code":404}\
      """;

  private final CountDownLatch reconciliations = new CountDownLatch(RECONCILIATIONS);

  private StartupTraining() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    StartupTraining startupTraining = new StartupTraining();
    HttpServer api =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    api.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    api.createContext("/", startupTraining::answer);
    api.start();
    System.setProperty("kubernetes.master", "http://127.0.0.1:" + api.getAddress().getPort());
    System.setProperty("kubernetes.auth.tryKubeConfig", "false");
    System.setProperty("kubernetes.auth.tryServiceAccount", "false");
    Main.main(new String[] {"--lease-namespace", "training", "--port", "0"});
    if (!startupTraining.reconciliations.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      LOG.log(System.Logger.Level.ERROR, "the cluster of the training run was not reconciled");
      Runtime.getRuntime().halt(FAILED); // write no cache of an incomplete run
    }
    System.exit(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String query = String.valueOf(exchange.getRequestURI().getQuery());
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (path.endsWith("/selfsubjectrulesreviews")) {
        send(exchange, 200, MAY_DO_ALL);
      } else if (!exchange.getRequestMethod().equals("GET")) {
        send(exchange, 200, json(body));
      } else if (query.contains("watch=true")) {
        watch(exchange);
      } else if (LISTS.matcher(path).matches()) {
        send(exchange, 200, LIST.formatted(path.endsWith(CLUSTERS) ? CLUSTER : ""));
      } else if (path.endsWith(CLUSTERS + "/kv")) {
        send(exchange, 200, CLUSTER);
      } else {
        send(exchange, 404, NOT_FOUND);
      }
      if (path.endsWith("/kvclusters/kv/status")) {
        reconciliations.countDown();
      }
    }
  }

  /**
   * Answers a watch without any event. A WebSocket upgrade gets an empty response; a plain
   * connection stays open until the run ends.
   */
  private void watch(HttpExchange exchange) throws IOException {
    if (exchange.getRequestHeaders().containsKey("Upgrade")) {
      send(exchange, 200, "");
      return;
    }
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().flush();
    try {
      reconciliations.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The object that was sent, as JSON, like the API server's response. */
  private static String json(byte[] yaml) {
    String text = new String(yaml, StandardCharsets.UTF_8);
    return Serialization.asJson(Serialization.unmarshal(text, GenericKubernetesResource.class));
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }
}
