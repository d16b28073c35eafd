package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.powerloss.Preload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes that start at other dates, which {@code date.c} shifts. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class DatesProcessTest {
  private static final List<String> KEYSPACES = List.of("default", "carts");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private String library;

  @BeforeEach
  void findLibrary() throws Exception {
    library = Preload.library("date").toString();
    shiftDate(0);
  }

  /** The node's replicas are still on the map, so the purge waits for them (rule L9). */
  @Test
  void aNodeThatReturnsAfterAMonthCatchesUpAndThenDeletionsArePurged() throws Exception {
    try (ProcessCluster cluster = start("nodes", 3)) {
      passAMonthWithoutNode2(cluster);
      awaitDeletions(cluster, 0, 1);

      cluster.revive(2);

      cluster.awaitReady();
      IntStream.range(0, 3).forEach(node -> awaitDeletions(cluster, node, 0));
      cluster.kill(0);
      assertCurrent(cluster, 2);
    }
  }

  @Test
  void aNodeThatReturnsAfterItsDeletionsWerePurgedBringsNoValueBack() throws Exception {
    try (ProcessCluster cluster = start("nodes", 3)) {
      String away = cluster.awaitStatus(2).path("nodeId").asText();
      passAMonthWithoutNode2(cluster);
      cluster.add();
      ProcessCluster.await(
          "it is given up",
          () ->
              Typed.with("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(0))
                      .run("nodes", "remove", away, "--lost")
                  == 0);
      IntStream.of(0, 1, 3).forEach(node -> awaitDeletions(cluster, node, 0));

      cluster.start(2);
      ProcessCluster.await("it learns that it was removed", () -> !cluster.isRunning(2));
      cluster.rejoin(2);

      cluster.awaitReady();
      assertNotEquals(away, cluster.awaitStatus(2).path("nodeId").asText());
      assertCurrent(cluster, 2);
    }
  }

  /** The versions are above 2^53, and the backup is dated in the future. */
  @Test
  void aBackupThatWasVerifiedUnderAWrongDateIsRestoredIntoANewCluster() throws Exception {
    shiftDate(230 * 365);
    Path backups = folder.resolve("backups");
    long version;
    try (ProcessCluster cluster = start("old", 1)) {
      kv(cluster, "keyspaces create orders --shards=1");
      version = send(cluster, 0, "PUT", "orders/k", "v").version();
      run(
          atDate(
              List.of(
                  "backup",
                  "create",
                  "--to=" + backups,
                  "--admin=127.0.0.1:" + cluster.adminPort(0))));
    }
    assertTrue(version > 1L << 53);

    shiftDate(0);
    try (ProcessCluster cluster = start("new", 1)) {
      kv(
          cluster,
          "backup restore %s --in=%s --keyspace=orders --wrong-date"
              .formatted(onlyBackup(backups), backups));
      assertEquals(version, send(cluster, 0, "GET", "orders/k", "").version());
      assertTrue(send(cluster, 0, "PUT", "orders/k", "next").version() > version);

      Path later = folder.resolve("later");
      kv(cluster, "backup create --to=" + later);
      kv(cluster, "backup restore latest --keyspace=orders --as=copy --in=" + later);
      assertEquals("next", send(cluster, 0, "GET", "copy/k", "").body());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {-365, 365})
  void aSalvagedKeyKeepsItsTtlThoughItsShardBeganAtAWrongDate(long days) throws Exception {
    shiftDate(days);
    Path backups = folder.resolve("backups");
    try (ProcessCluster cluster = start("nodes", 1)) {
      send(cluster, 0, "PUT", "default/k", "v");
      cluster.stop(0);
      shiftDate(0);
      cluster.start(0);
      cluster.awaitReady();
      send(cluster, 0, "PUT", "default/k?ttl=2h", "v");
      cluster.stop(0);

      kv(
          cluster,
          "backup salvage --data=%s --scratch=%s --to=%s"
              .formatted(cluster.data(0), folder.resolve("scratch"), backups));

      cluster.start(0);
      cluster.awaitReady();
      kv(
          cluster,
          "backup restore %s --in=%s --keyspace=default --as=copy"
              .formatted(onlyBackup(backups), backups));
      Duration left =
          Duration.ofMillis(
              Long.parseLong(send(cluster, 0, "GET", "copy/k", "").headers().get("kvorum-ttl-ms")));
      assertTrue(left.toMinutes() > 90 && left.toMinutes() <= 120, left::toString);
    }
  }

  private void passAMonthWithoutNode2(ProcessCluster cluster) throws Exception {
    kv(cluster, "keyspaces create carts --mode=leaderless --shards=1");
    send(cluster, 2, "PUT", "default/day?ttl=24h", "old");
    send(cluster, 2, "PUT", "default/year?ttl=8760h", "old");
    for (String keyspace : KEYSPACES) {
      for (String key : List.of("kept", "changed", "deleted")) {
        send(cluster, 2, "PUT", keyspace + "/" + key, "old");
      }
    }
    ProcessCluster.await(
        "node 2 has the value",
        () -> send(cluster, 2, "GET", "carts/deleted?r=one", "").status() == 200);
    cluster.kill(2);
    for (String keyspace : KEYSPACES) {
      send(cluster, 0, "PUT", keyspace + "/changed", "new");
      send(cluster, 0, "DELETE", keyspace + "/deleted", "");
    }
    awaitDeletions(cluster, 0, 1);
    cluster.kill(0);
    cluster.kill(1);
    shiftDate(30);
    cluster.start(0);
    cluster.revive(1);
  }

  private static void assertCurrent(ProcessCluster cluster, int node) {
    assertEquals(404, send(cluster, node, "GET", "default/day", "").status());
    assertEquals("old", send(cluster, node, "GET", "default/year", "").body());
    for (String keyspace : KEYSPACES) {
      assertEquals("old", send(cluster, node, "GET", keyspace + "/kept", "").body());
      assertEquals("new", send(cluster, node, "GET", keyspace + "/changed", "").body());
      assertEquals(404, send(cluster, node, "GET", keyspace + "/deleted", "").status());
      send(cluster, node, "PUT", keyspace + "/changed", "last");
      assertEquals("last", send(cluster, 1, "GET", keyspace + "/changed", "").body());
    }
  }

  private static void awaitDeletions(ProcessCluster cluster, int node, int count) {
    ProcessCluster.await(
        "a sweep on node %d counts %d deletions".formatted(node, count),
        () -> {
          JsonNode sweep = cluster.status(node).findPath("sweep");
          return sweep.path("current").asBoolean() && sweep.path("deletions").asInt() == count;
        });
  }

  private ProcessCluster start(String name, int nodes) throws IOException {
    List<String> flags = List.of("--sweep-interval=2s", "--dead-after=10s");
    ProcessCluster cluster =
        ProcessCluster.of(
            words -> atDate(Stream.concat(words.stream(), flags.stream()).toList()),
            Files.createDirectory(folder.resolve(name)),
            nodes);
    try {
      cluster.startAll();
      cluster.awaitReady();
      cluster.awaitNewestLevel();
      return cluster;
    } catch (IOException | RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private void shiftDate(long days) throws IOException {
    SickCluster.writeShift(folder.resolve("date"), Duration.ofDays(days));
  }

  private ProcessBuilder atDate(List<String> words) {
    ProcessBuilder builder = PackagedNode.command(words);
    builder.environment().put("LD_PRELOAD", library);
    builder.environment().put("DATE_SHIFT_FILE", folder.resolve("date").toString());
    return builder;
  }

  private static void run(ProcessBuilder builder) throws Exception {
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  private static Path onlyBackup(Path backups) throws IOException {
    try (Stream<Path> files = Files.walk(backups)) {
      return files
          .filter(file -> file.endsWith("manifest.json"))
          .map(file -> file.getName(file.getNameCount() - 2))
          .findFirst()
          .orElseThrow();
    }
  }

  private static void kv(ProcessCluster cluster, String line) {
    new KvRunner(cluster, 0).run(0, line.split(" "));
  }

  /** Requires success, or 404 for a read. */
  private static RawHttp.Answer send(
      ProcessCluster cluster, int node, String method, String path, String body) {
    String target = "/kv/" + path + (path.contains("?") ? "&" : "?") + "timeout=30s";
    RawHttp.Answer answer = RawHttp.once(cluster.clientPort(node), method, target, body);
    return method.equals("GET") && answer.status() == 404 ? answer : PatientHttp.answered(answer);
  }
}
