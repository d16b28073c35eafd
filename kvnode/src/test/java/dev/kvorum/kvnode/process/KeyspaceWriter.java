package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that puts, overwrites, renews and deletes keys of several keyspaces, and knows their
 * final values.
 */
final class KeyspaceWriter implements AutoCloseable {

  /** The keyspace of this name takes no TTLs and no idempotency keys. */
  static final String LEADERLESS = "leaderless";

  private static final Duration PACE = Duration.ofMillis(300);
  private static final int TIMEOUT_MILLIS = 90_000;

  private final ProcessCluster cluster;
  private final Map<String, String> credentials;
  private final SplittableRandom random = new SplittableRandom(1);

  /** By path: the keys whose writes were all acknowledged; empty if deleted. */
  private final Map<String, Optional<String>> values = new ConcurrentHashMap<>();

  private final AtomicInteger unacknowledged = new AtomicInteger();
  private final CompletableFuture<Void> writing;
  private volatile boolean stopping;

  KeyspaceWriter(ProcessCluster cluster, List<String> keyspaces, Map<String, String> credentials) {
    this.cluster = cluster;
    this.credentials = credentials;
    writing = CompletableFuture.runAsync(() -> run(keyspaces), Thread.ofPlatform()::start);
  }

  /** Waits until so many more keys are written, and throws if the writer has failed. */
  void awaitMore(int keys) {
    int wanted = values.size() + keys;
    ProcessCluster.await("more writes", () -> values.size() >= wanted || writing.isDone());
    writing.getNow(null);
  }

  /** Reads all keys so far through each node. Writes wait meanwhile. */
  synchronized void check() throws IOException {
    for (int node = 0; node < cluster.size(); node++) {
      try (var http = new RawHttp(cluster.clientPort(node), TIMEOUT_MILLIS)) {
        for (var key : values.entrySet()) {
          var answer = http.send("GET", key.getKey(), credentials, "");
          String what = "%s on node %d: %s".formatted(key, node, answer);
          assertEquals(key.getValue().isPresent() ? 200 : 404, answer.status(), what);
          key.getValue().ifPresent(value -> assertEquals(value, answer.body(), what));
        }
      }
    }
  }

  String summary() {
    return "%d keys, %d writes not acknowledged".formatted(values.size(), unacknowledged.get());
  }

  @Override
  public void close() {
    stopping = true;
    writing.join();
  }

  private void run(List<String> keyspaces) {
    for (int i = 0; !stopping; i++) {
      write(keyspaces.get(i % keyspaces.size()), "key" + i);
      LockSupport.parkNanos(PACE.toNanos());
    }
  }

  private synchronized void write(String keyspace, String key) {
    String path = "/kv/%s/%s?timeout=60s".formatted(keyspace, key);
    boolean usesRaft = !keyspace.equals(LEADERLESS);
    Map<String, String> headers = new HashMap<>(credentials);
    if (usesRaft) {
      headers.put("Idempotency-Key", key);
    }
    if (!send("PUT", usesRaft ? path + "&ttl=1h" : path, headers, key)) {
      return;
    }
    switch (random.nextInt(usesRaft ? 3 : 2)) {
      case 0 -> {
        if (send("PUT", path, credentials, "new " + key)) {
          values.put(path, Optional.of("new " + key));
        }
      }
      case 1 -> {
        if (send("DELETE", path, credentials, "")) {
          values.put(path, Optional.empty());
        }
      }
      default -> {
        send("PATCH", path + "&ttl=2h", credentials, "");
        values.put(path, Optional.of(key));
      }
    }
  }

  /**
   * Whether a write was acknowledged. Restarts explain 503, 504 and broken connections, and nothing
   * else.
   */
  private boolean send(String method, String path, Map<String, String> headers, String body) {
    int node = random.ints(0, cluster.size()).filter(cluster::isUp).findFirst().orElseThrow();
    try (var http = new RawHttp(cluster.clientPort(node), TIMEOUT_MILLIS)) {
      var answer = http.send(method, path, headers, body);
      if (answer.status() < 300) {
        return true;
      }
      assertTrue(List.of(503, 504).contains(answer.status()), method + " " + path + ": " + answer);
    } catch (IOException e) {
      if (cluster.isUp(node)) {
        throw new UncheckedIOException(e);
      }
    }
    unacknowledged.incrementAndGet();
    return false;
  }
}
