package dev.kvorum.operator.live;

import dev.kvorum.operator.FlakyConnection;
import dev.kvorum.operator.OperatorSetup;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.reconcile.OperatorMetrics;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An operator in this JVM, configured as in its pod, with its own proxy to the API server. */
final class LiveOperator implements AutoCloseable {

  /**
   * The objects of a resource whose name begins with this are checked by the API server, but not
   * stored. The resource gets its status and its Events, and the Secrets and ConfigMaps that the
   * operator reads back.
   */
  static final String DRY_RUN = "dry-run-";

  private static final Pattern STATUS = Pattern.compile(".*/(kv\\w+)/[^/]+/status");

  /** The resource is gone, or was changed meanwhile. */
  private static final Set<Integer> OVERTAKEN = Set.of(404, 409);

  private final String namespace;
  private final FlakyConnection flakyConnection;
  private final KubernetesClient client;
  private final Operator operator;
  private final OperatorMetrics metrics = new OperatorMetrics();
  private final FakeKubelet kubelet;
  private final AtomicInteger changesLeft;
  private final Map<String, Integer> statusWrites = new ConcurrentHashMap<>();
  private final List<String> refusedStatuses = new CopyOnWriteArrayList<>();
  private final CountDownLatch dead = new CountDownLatch(1);

  /** Starts an operator that runs until it is closed. */
  LiveOperator(K3s.Server server, String namespace, FakeKubelet kubelet) throws IOException {
    this(server, namespace, kubelet, Integer.MAX_VALUE);
  }

  /** Starts an operator that loses all connections after this many changes. */
  LiveOperator(K3s.Server server, String namespace, FakeKubelet kubelet, int changes)
      throws IOException {
    this.namespace = namespace;
    this.kubelet = kubelet;
    this.changesLeft = new AtomicInteger(changes);
    this.flakyConnection = server.wire();
    this.client =
        OperatorSetup.clientBuilder(server.through(flakyConnection))
            .withHttpClientBuilderConsumer(
                builder ->
                    builder
                        .addOrReplaceInterceptor("changes", new Counting())
                        .addOrReplaceInterceptor("dry runs", new DryRuns()))
            .build();
    NodeAdminClient admin =
        new NodeAdminClient(
            HttpClient.newBuilder()
                .connectTimeout(Duration.ofSeconds(1))
                .proxy(kubelet.way())
                .build());
    kubelet.deafen(false);
    kubelet.afterChange(this::changed);
    this.operator =
        new OperatorSetup("live", Set.of(namespace), "").operator(client, admin, metrics);
    operator.start();
  }

  FlakyConnection wire() {
    return flakyConnection;
  }

  String metrics() {
    return metrics.text();
  }

  /** How many statuses the API server has accepted for a kind, as {@code kvusers}. */
  int statusWrites(String plural) {
    return statusWrites.getOrDefault(plural, 0);
  }

  /** The code and the request of each. */
  List<String> refusedStatuses() {
    return List.copyOf(refusedStatuses);
  }

  /** Whether a reconciliation of the {@link LiveCluster} is running. */
  boolean isReconciling() {
    var controller = (Controller<?>) operator.getRegisteredController("kvcluster").orElseThrow();
    return controller
        .getEventProcessor()
        .isUnderProcessing(new ResourceID(LiveCluster.NAME, namespace));
  }

  boolean isHealthy() {
    return operator.getRuntimeInfo().allEventSourcesAreHealthy();
  }

  /** Waits for up to this time, and returns whether it has died. */
  boolean diesWithin(Duration limit) throws InterruptedException {
    return dead.await(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void changed() {
    if (changesLeft.decrementAndGet() == 0) {
      kubelet.deafen(true);
      flakyConnection.cut();
      dead.countDown();
    }
  }

  private static final class DryRuns implements Interceptor {
    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
      URI uri = request.uri();
      if (String.valueOf(request.bodyString()).contains(DRY_RUN)
          && !uri.getPath().matches(".*/(status|events|(secrets|configmaps).*)")) {
        builder.uri(URI.create(uri + (uri.getQuery() == null ? "?" : "&") + "dryRun=All"));
      }
    }
  }

  private final class Counting implements Interceptor {
    @Override
    public void after(
        HttpRequest request,
        HttpResponse<?> response,
        AsyncBody.Consumer<List<ByteBuffer>> consumer) {
      Matcher status = STATUS.matcher(request.uri().getPath());
      if (status.matches() && response.isSuccessful()) {
        statusWrites.merge(status.group(1), 1, Integer::sum);
      } else if (status.matches() && !OVERTAKEN.contains(response.code())) {
        refusedStatuses.add(response.code() + " " + request.bodyString());
      }
      if (!request.method().equals("GET") && response.isSuccessful()) {
        changed();
      }
    }
  }

  @Override
  public void close() throws IOException {
    flakyConnection.cut(); // first, or it would write into the status that the nodes are gone
    kubelet.deafen(true);
    operator.stop();
    client.close();
    flakyConnection.close();
  }
}
