package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Splits and merges the shards of real nodes over HTTP while a client writes. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class ReshardProcessTest {

  private static final int KEYS = 500;
  private static final int TIMEOUT_MILLIS = 15_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void splitsAndMergesLoseNothingAndFailNoRequest() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "rocksdb", List.of())) {
      upAndDown(cluster, 8);
      ProcessCluster.await(
          "every node reaches the coordinator", () -> allReachTheCoordinator(cluster));
    }
  }

  @Test
  void asManyShardsAsThereMayBeAndBack() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "rocksdb", List.of())) {
      upAndDown(cluster, 256);
    }
  }

  private void upAndDown(ProcessCluster cluster, int shards) throws Exception {
    cluster.awaitReady();
    putAll(cluster, "first");
    reshard(cluster, shards);
    readAll(cluster, "first");
    reshard(cluster, 4);
    readAll(cluster, "first");
  }

  @Test
  void aDrainedNodeIsEmptyAndLeavesWithNothingLost() throws Exception {
    try (var cluster = new ProcessCluster(folder, 4, "rocksdb", List.of())) {
      cluster.awaitReady();
      putAll(cluster, "first");
      cluster.admin(0, "POST", "/admin/nodes/3/drain");
      ProcessCluster.await("node 3 is empty", () -> replicasOn(cluster, 3) == 0);
      cluster.admin(0, "DELETE", "/admin/nodes/3");
      cluster.kill(3);
      readAll(cluster, "first");
      putAll(cluster, "second");
      readAll(cluster, "second");
      ProcessCluster.await("a permit is given", () -> permits(cluster));
    }
  }

  private static boolean allReachTheCoordinator(ProcessCluster cluster) {
    for (int node = 0; node < cluster.size(); node++) {
      if (!cluster.admin(node, "GET", "/admin/cluster").path("conductorHeard").asBoolean()) {
        return false;
      }
    }
    return true;
  }

  private static int replicasOn(ProcessCluster cluster, int ordinal) {
    return cluster
        .admin(0, "GET", "/admin/cluster")
        .path("nodes")
        .path(ordinal)
        .path("replicas")
        .asInt();
  }

  private static boolean permits(ProcessCluster cluster) {
    try (RawHttp http = new RawHttp(cluster.adminPort(1), TIMEOUT_MILLIS)) {
      return http.send("POST", "/admin/safe-to-stop", Map.of(), "").status() == 200;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void reshard(ProcessCluster cluster, int shards) throws Exception {
    var over = new AtomicBoolean();
    var writer = new FutureTask<>(() -> write(cluster, over));
    Thread.ofPlatform().start(writer);
    String operation =
        cluster
            .admin(0, "PUT", "/admin/keyspaces/default", "{\"shards\":%d}".formatted(shards))
            .path("operation")
            .asText();
    String path = "/admin/operations/" + operation;
    ProcessCluster.await(
        "operation " + operation + " ends; the nodes' logs are in " + folder,
        () -> !cluster.admin(0, "GET", path).path("state").asText().equals("running"));
    over.set(true);
    assertTrue(written(writer) > 0, "nothing was written meanwhile");
    JsonNode ended = cluster.admin(0, "GET", path);
    assertEquals("done", ended.path("state").asText(), ended::toString);
    assertEquals(0, ended.path("receipt").path("failed").asInt(-1), ended::toString);
    if (hasCountedMostOf(ended)) {
      assertTrue(ended.path("receipt").path("requests").asInt() > 0, ended::toString);
    }
    JsonNode keyspace = cluster.admin(0, "GET", "/admin/keyspaces/default");
    assertEquals(shards, keyspace.path("shards").asInt(), keyspace::toString);
  }

  /** A new leader of meta, as busy machines elect one, begins the receipt anew. */
  private static boolean hasCountedMostOf(JsonNode ended) {
    long counted = ended.path("endedAtMillis").asLong() - ended.at("/receipt/sinceMillis").asLong();
    return counted > ended.path("tookMillis").asLong() / 2;
  }

  private static int write(ProcessCluster cluster, AtomicBoolean over) throws IOException {
    int written = 0;
    for (; !over.get(); written++) {
      put(cluster, KEYS + written % KEYS, "value" + written);
    }
    return written;
  }

  private static int written(Future<Integer> writer) throws Exception {
    try {
      return writer.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof AssertionError failure) {
        throw failure;
      }
      throw e;
    }
  }

  private static void put(ProcessCluster cluster, int key, String value) throws IOException {
    try (var http = new PatientHttp(cluster, key % 3)) {
      PatientHttp.answered(http.put("key" + key, value));
    }
  }

  private static void putAll(ProcessCluster cluster, String value) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      put(cluster, key, value);
    }
  }

  private static void readAll(ProcessCluster cluster, String value) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      try (var http = new PatientHttp(cluster, (key + 1) % 3)) {
        assertEquals(value, PatientHttp.answered(http.get("key" + key)).body());
      }
    }
  }
}
