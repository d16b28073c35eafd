package dev.kvorum.kvnode.kube;

import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.system.RestartingTask;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the cluster's pods and its bootstrap record as long as the node runs. Each poll lists all
 * pods; a watch only triggers the next poll, so that a watch which died unnoticed costs seconds at
 * most. Until the API has answered, and while it fails, the node resolves the headless Service in
 * DNS: that takes milliseconds, while loading the client's classes takes seconds on a busy machine.
 */
public final class PodDiscovery implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(PodDiscovery.class.getName());

  /** The poll interval while there is no record or no watch. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** The poll interval while a watch reports changes. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(20);

  /** Merges changes into one poll: many pods change at once, and each of them several times. */
  private static final Duration DEBOUNCE = Duration.ofSeconds(1);

  private final KubeCluster cluster;
  private final PeerAddress self;
  private final Supplier<KubernetesApi> open;
  private final Function<String, List<String>> resolver;
  private final Semaphore wakeup = new Semaphore(0);
  private volatile DiscoveredCluster discoveredCluster = DiscoveredCluster.NONE;
  private volatile boolean closed;
  private volatile boolean polled;
  private volatile List<String> resolved = List.of();
  private Optional<KubernetesApi> api = Optional.empty();
  private Optional<WatchSession> watching = Optional.empty();

  PodDiscovery(
      KubeCluster cluster,
      PeerAddress self,
      Supplier<KubernetesApi> open,
      Function<String, List<String>> resolver) {
    this.cluster = cluster;
    this.self = self;
    this.open = open;
    this.resolver = resolver;
  }

  /**
   * Starts the discovery in the background; returns at once.
   *
   * @param self this node's address; all nodes have the same port
   */
  public static PodDiscovery start(KubeCluster cluster, PeerAddress self) {
    var podDiscovery =
        new PodDiscovery(cluster, self, () -> KubernetesApi.open(cluster), PodDiscovery::resolve)
            .begin();
    LOG.log(
        Level.INFO,
        "looks for pods of cluster {0} in namespace {1}",
        cluster.name(),
        cluster.namespace());
    return podDiscovery;
  }

  PodDiscovery begin() {
    Thread.ofPlatform().daemon().name("kvorum-discovery").start(new RestartingTask(this::run));
    Thread.ofPlatform()
        .daemon()
        .name("kvorum-discovery-name")
        .start(new RestartingTask(this::resolveUntilPolled));
    return this;
  }

  /** Addresses where peers may be. Any thread. */
  public List<PeerAddress> peers() {
    List<String> hosts = discoveredCluster.hosts();
    return (hosts.isEmpty() ? resolved : hosts)
        .stream()
            .map(host -> new PeerAddress(host, self.port()))
            .filter(address -> !address.equals(self))
            .toList();
  }

  /** The bootstrap record, once it was found. Any thread. */
  public Optional<BootstrapRecord> record() {
    return discoveredCluster.record();
  }

  /** Why the last API call failed; empty if it didn't. Any thread. */
  public Optional<String> apiError() {
    return Optional.of(discoveredCluster.apiError()).filter(words -> !words.isEmpty());
  }

  /** The ConfigMap that a node without a record waits for, for messages. */
  public String recordLocation() {
    return "ConfigMap %s in namespace %s".formatted(cluster.recordName(), cluster.namespace());
  }

  @Override
  public void close() {
    closed = true;
    wakeup.release();
  }

  private void run() {
    try {
      while (!closed) {
        poll();
        if (wakeup.tryAcquire(pause().toMillis(), TimeUnit.MILLISECONDS)) {
          TimeUnit.MILLISECONDS.sleep(DEBOUNCE.toMillis());
          wakeup.drainPermits();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      closeClient();
    }
  }

  private Duration pause() {
    boolean isSettled = watching.isPresent() && discoveredCluster.record().isPresent();
    return isSettled ? POLL_INTERVAL : RETRY_INTERVAL;
  }

  void poll() {
    publish(readCluster());
    polled = true;
  }

  /** Resolves the Service until the first poll of the API has succeeded or failed. */
  private void resolveUntilPolled() {
    try {
      while (!closed && !polled) {
        resolved = resolver.apply(cluster.peersHost());
        TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Never throws: a failure of the client or the API must not affect the node. */
  private DiscoveredCluster readCluster() {
    try {
      KubernetesApi kubernetesApi = api.orElseGet(open);
      api = Optional.of(kubernetesApi);
      KubernetesApi.Pods pods = kubernetesApi.pods();
      DiscoveredCluster seen = withRecord(kubernetesApi, pods.hosts());
      watch(kubernetesApi, pods.version());
      return seen;
    } catch (RuntimeException | LinkageError e) { // an uncaught Error would end the process
      closeClient();
      return discoveredCluster.withApiError(errorText(e), resolver.apply(cluster.peersHost()));
    }
  }

  /**
   * Closes the watch and the client. All calls share one connection, and if its other end is gone,
   * they would fail for a quarter of an hour.
   */
  private void closeClient() {
    watching.ifPresent(WatchSession::end);
    watching = Optional.empty();
    api.ifPresent(KubernetesApi::close);
    api = Optional.empty();
  }

  private DiscoveredCluster withRecord(KubernetesApi kubernetesApi, List<String> hosts) {
    if (discoveredCluster.record().isPresent()) {
      return new DiscoveredCluster(hosts, discoveredCluster.record(), "");
    }
    try {
      return new DiscoveredCluster(hosts, kubernetesApi.record().map(PodDiscovery::decode), "");
    } catch (IllegalArgumentException e) {
      return new DiscoveredCluster(
          hosts, Optional.empty(), recordLocation() + " holds no usable record: " + e.getMessage());
    }
  }

  private static BootstrapRecord decode(String json) {
    return MetaJson.decodeEdited(json.getBytes(StandardCharsets.UTF_8), BootstrapRecord.class);
  }

  private void watch(KubernetesApi kubernetesApi, String version) {
    if (watching.filter(WatchSession::isAlive).isEmpty()) {
      watching = Optional.empty(); // stays so if the next line throws
      watching = Optional.of(WatchSession.begin(kubernetesApi, version, wakeup::release));
    }
  }

  /** Stores the result and logs only what has changed. */
  private void publish(DiscoveredCluster now) {
    if (!now.apiError().equals(discoveredCluster.apiError())) {
      if (now.apiError().isEmpty()) {
        LOG.log(Level.INFO, "the Kubernetes API answers again");
      } else {
        LOG.log(
            Level.WARNING,
            "the Kubernetes API is unavailable, and the node continues without it: {0}",
            now.apiError());
      }
    }
    if (now.record().isPresent() && discoveredCluster.record().isEmpty()) {
      LOG.log(
          Level.INFO,
          "{0} has the bootstrap record of cluster {1}",
          recordLocation(),
          now.record().get().clusterId().toString());
    }
    discoveredCluster = now;
  }

  private static String errorText(Throwable e) {
    Throwable root = e;
    while (root.getCause() != null && root.getCause() != root) {
      root = root.getCause();
    }
    String said = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    return root == e || root.getMessage() == null ? said : said + " (" + root.getMessage() + ")";
  }

  private static List<String> resolve(String host) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host))
          .map(InetAddress::getHostAddress)
          .toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
