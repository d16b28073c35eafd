package dev.kvorum.operator.live;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.operator.live.FakeNodes.Answer;
import dev.kvorum.operator.live.FakeNodes.Disk;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * A fake kubelet: it reports a cluster's pods as running. Each has an address, a disk for its
 * volume claim, and an admin port that answers. The pods must select a Kubernetes node that doesn't
 * exist, so that no real kubelet starts them.
 */
final class FakeKubelet implements AutoCloseable {

  /** The label for {@code spec.pod.nodeSelector} that no Kubernetes node has. */
  static final String NOWHERE = "kvorum.dev/pretend";

  private static final long LOOK_NANOS = 250_000_000;

  private final KubernetesClient client;
  private final String namespace;
  private final String name;
  private final Predicate<Pod> mayStart;
  private final HttpServer server;
  private final Thread thread;
  private final Map<String, Disk> disks = new HashMap<>();
  private final Map<String, Started> started = new HashMap<>();
  private final FakeNodes cluster;
  private int addresses;
  private long ids = 4_000_000_000_000_000_000L;
  private volatile boolean deaf;
  private volatile boolean closed;
  private volatile Runnable onChange = () -> {};
  private final AtomicReference<Runnable> beforeAnswer = new AtomicReference<>(() -> {});

  private record Started(String address, Disk disk) {}

  FakeKubelet(KubernetesClient client, String namespace, String name) throws IOException {
    this(client, namespace, name, _ -> true);
  }

  FakeKubelet(KubernetesClient client, String namespace, String name, Predicate<Pod> mayStart)
      throws IOException {
    this.mayStart = mayStart;
    this.client = client;
    this.namespace = namespace;
    this.name = name;
    this.cluster = new FakeNodes(this::record);
    this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/", this::answer);
    server.start();
    this.thread = Thread.ofPlatform().name("pretend-kubelet").start(this::loop);
  }

  FakeNodes cluster() {
    return cluster;
  }

  /** A proxy for the pods' addresses, to which there is no route. */
  ProxySelector way() {
    return ProxySelector.of(server.getAddress());
  }

  /** While true, no node answers. */
  void deafen(boolean isDeaf) {
    deaf = isDeaf;
  }

  /** Runs after each request with a change. */
  void afterChange(Runnable action) {
    onChange = action;
  }

  /** Runs once, between the next request to a node and its response. */
  void beforeAnswer(Runnable action) {
    beforeAnswer.set(action);
  }

  private Optional<String> record() {
    return Optional.ofNullable(
            client.configMaps().inNamespace(namespace).withName(ObjectNames.record(name)).get())
        .map(record -> record.getData().get(ObjectNames.RECORD_KEY));
  }

  private void loop() {
    while (!closed) {
      try {
        look();
      } catch (KubernetesClientException e) {
        // The object has changed meanwhile, or a test has frozen the server: the next turn tries
        // again.
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  private void look() {
    Map<String, Pod> there = new HashMap<>();
    client
        .pods()
        .inNamespace(namespace)
        .withLabels(ObjectNames.selector(name))
        .list()
        .getItems()
        .forEach(pod -> there.put(pod.getMetadata().getUid(), pod));
    synchronized (this) {
      started
          .entrySet()
          .removeIf(
              each -> {
                boolean gone = !there.containsKey(each.getKey());
                if (gone) {
                  cluster.runs(each.getValue().disk(), false);
                }
                return gone;
              });
    }
    there.values().stream()
        .filter(pod -> pod.getMetadata().getName().startsWith(name + "-"))
        .filter(pod -> !started.containsKey(pod.getMetadata().getUid()))
        .filter(mayStart)
        .forEach(this::start);
  }

  private void start(Pod pod) {
    String podName = pod.getMetadata().getName();
    int ordinal = Integer.parseInt(podName.substring(name.length() + 1));
    var claim =
        client
            .persistentVolumeClaims()
            .inNamespace(namespace)
            .withName(ObjectNames.claim(name, ordinal))
            .get();
    if (claim == null) {
      return;
    }
    String address = "192.0.2." + ++addresses;
    client
        .pods()
        .inNamespace(namespace)
        .withName(podName)
        .editStatus(each -> running(each, address));
    // Only after the update: if that had failed with a conflict, the start would be tried again.
    synchronized (this) {
      Disk disk =
          disks.computeIfAbsent(
              claim.getMetadata().getUid(), _ -> new Disk(String.valueOf(ids++), ordinal));
      started.put(pod.getMetadata().getUid(), new Started(address, disk));
      cluster.runs(disk, true);
    }
  }

  private static Pod running(Pod pod, String address) {
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    return new PodBuilder(pod)
        .editOrNewStatus()
        .withPhase("Running")
        .withPodIP(address)
        .withPodIPs()
        .addNewPodIP(address)
        .addNewCondition()
        .withType("Ready")
        .withStatus("True")
        .withLastTransitionTime(now)
        .endCondition()
        .addNewContainerStatus()
        .withName(pod.getSpec().getContainers().getFirst().getName())
        .withImage("pretend")
        .withImageID("pretend")
        .withReady(true)
        .withRestartCount(0)
        .withNewState()
        .withNewRunning()
        .withStartedAt(now)
        .endRunning()
        .endState()
        .endContainerStatus()
        .endStatus()
        .build();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      String host = exchange.getRequestURI().getHost();
      beforeAnswer.getAndSet(() -> {}).run();
      Optional<Disk> disk;
      synchronized (this) {
        disk =
            started.values().stream()
                .filter(each -> each.address().equals(host))
                .map(Started::disk)
                .findFirst();
      }
      Answer answer =
          deaf || disk.isEmpty()
              ? new Answer(502, "{\"detail\":\"nobody is there\"}")
              : cluster.answer(
                  disk.get(),
                  method,
                  exchange.getRequestURI().getPath(),
                  exchange.getRequestBody().readAllBytes());
      byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
      if (!method.equals("GET")) {
        onChange.run();
      }
    }
  }

  @Override
  public void close() throws InterruptedException {
    closed = true;
    thread.join();
    server.stop(0);
  }
}
