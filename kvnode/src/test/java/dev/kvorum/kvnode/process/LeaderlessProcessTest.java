package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaderless keyspace on real nodes, of which a majority is killed. */
@Tag("slow")
@Tag("process")
@Timeout(1800)
class LeaderlessProcessTest {

  private static final int KEYS = 100;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "memory", "lmdb", "leveldb"})
  void theLastNodeTakesWritesAndTheOthersGetThem(String engine) throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, engine, List.of())) {
      createCarts(cluster);
      PatientHttp.answered(send(cluster, 1, "PUT", "/deleted?ttl=none&timeout=30s"));
      refusesWhatNeedsRaft(cluster);
      awaitSpareVoters(cluster, 1);
      cluster.kill(1);
      awaitSpareVoters(cluster, 0);
      cluster.kill(2);
      awaitSpareVoters(cluster, -1);

      RawHttp.Answer refused = send(cluster, 0, "PUT", "/refused?timeout=500ms");
      assertTrue(
          refused.status() == 503 && refused.body().contains("no-quorum"), refused::toString);
      PatientHttp.answered(send(cluster, 0, "DELETE", "/deleted?w=one&timeout=30s"));
      for (int key = 0; key < KEYS; key++) {
        PatientHttp.answered(send(cluster, 0, "PUT", "/k" + key + "?w=one&timeout=30s"));
      }
      cluster.kill(0);
      cluster.startAll();
      cluster.awaitReady();

      for (int node : List.of(0, 1, 2)) {
        ProcessCluster.await("node " + node + " has all writes", () -> hasAll(cluster, node));
      }
      cluster.kill(0);
      String rows = PatientHttp.answered(send(cluster, 2, "GET", "?timeout=30s")).body();
      assertEquals(KEYS, rows.lines().count(), rows);
    }
  }

  @Test
  void aDeadNodeIsGivenUpOnlyOnRequest() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "rocksdb", List.of("--dead-after=10s"))) {
      createCarts(cluster);
      PatientHttp.answered(send(cluster, 2, "PUT", "/kept?timeout=30s"));
      String dead = cluster.awaitStatus(2).path("nodeId").asText();
      cluster.kill(2);
      int added = cluster.add();
      String admin = "http://127.0.0.1:" + cluster.adminPort(0);
      ProcessCluster.await(
          "only its leaderless replicas are left",
          () -> {
            Typed refused = Typed.with("KVORUM_ADMIN", admin);
            return refused.run("nodes", "remove", dead) != 0 && refused.err().contains("--lost");
          });

      ProcessCluster.await(
          "it is removed",
          () -> Typed.with("KVORUM_ADMIN", admin).run("nodes", "remove", dead, "--lost") == 0);

      assertEquals(3, cluster.admin(0, "GET", "/admin/cluster").path("nodes").size());
      assertEquals("v", send(cluster, added, "GET", "/kept?timeout=30s").body());
    }
  }

  private static void createCarts(ProcessCluster cluster) {
    cluster.awaitReady();
    cluster.awaitNewestLevel();
    cluster.admin(0, "PUT", "/admin/keyspaces/carts", "{\"mode\":\"leaderless\",\"shards\":2}");
    ProcessCluster.await(
        "its replicas have swept", () -> send(cluster, 0, "GET", "?r=one").status() == 200);
  }

  private static void awaitSpareVoters(ProcessCluster cluster, int spare) {
    String sample = "kvorum_leaderless_spare_voters\\{.*keyspace=\"carts\",} " + spare + ".0";
    ProcessCluster.await(
        spare + " voters to spare",
        () -> metrics(cluster).filter(line -> line.matches(sample)).count() == 2);
  }

  private static Stream<String> metrics(ProcessCluster cluster) {
    try (var http = new RawHttp(cluster.adminPort(0), (int) PatientHttp.DEADLINE.toMillis())) {
      return http.send("GET", "/metrics", Map.of(), "").body().lines();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void refusesWhatNeedsRaft(ProcessCluster cluster) throws IOException {
    refuses(cluster, "PUT /kv/carts/a", Map.of("If-None-Match", "*"), "v");
    refuses(cluster, "DELETE /kv/carts/a", Map.of("If-Match", "\"1\""), "");
    refuses(cluster, "PUT /kv/carts/a", Map.of("Idempotency-Key", "once"), "v");
    refuses(cluster, "PUT /kv/carts/a?ttl=1h", Map.of(), "v");
    refuses(cluster, "PATCH /kv/carts/a?ttl=1h", Map.of(), "");
    refuses(cluster, "POST /kv/carts?atomic=true", Map.of(), "{\"key\":\"a\",\"value\":\"v\"}");
    refuses(cluster, "GET /watch/carts", Map.of(), "");
  }

  private static void refuses(
      ProcessCluster cluster, String request, Map<String, String> headers, String body)
      throws IOException {
    try (var http = new RawHttp(cluster.clientPort(0), (int) PatientHttp.DEADLINE.toMillis())) {
      String[] words = request.split(" ");
      RawHttp.Answer answer = http.send(words[0], words[1], headers, body);
      assertTrue(
          answer.status() == 400 && answer.body().contains("needs-raft"), request + ": " + answer);
    }
  }

  private static boolean hasAll(ProcessCluster cluster, int node) {
    List<String> rows = send(cluster, node, "GET", "?r=one").body().lines().toList();
    return rows.size() == KEYS && rows.stream().allMatch(row -> row.startsWith("{\"key\":\"k"));
  }

  private static RawHttp.Answer send(ProcessCluster cluster, int node, String method, String path) {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + cluster.clientPort(node) + "/kv/carts" + path))
            .method(method, BodyPublishers.ofString(method.equals("PUT") ? "v" : ""))
            .build();
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = http.sendAsync(request, BodyHandlers.ofString()).join();
      return new RawHttp.Answer(response.statusCode(), Map.of(), response.body());
    }
  }
}
