package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes whose disks hang or crawl, whose links break, and that get no processor. */
@Tag("process")
@Tag("slow")
@Timeout(900)
class SickNodeProcessTest {
  private static final int KEYS = 20;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path folder;

  private static SickCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new SickCluster(folder);
    cluster.kv(0, "keyspaces create carts --mode leaderless --shards 1");
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Each test also shows that the cluster recovers. */
  @BeforeEach
  @AfterEach
  void awaitHealth() {
    cluster.nodes.awaitReady();
    ProcessCluster.await(
        "leaders on all nodes, and no sickness",
        () ->
            IntStream.range(0, 3).allMatch(node -> cluster.leaderships(node) > 0)
                && !Pattern.compile("KvorumDiskHung|KvorumLinkBroken|KvorumNodeStarved")
                    .matcher(cluster.warnings(0))
                    .find());
  }

  @Test
  void aNodeWhoseDiskHangsLeadsNothingIsNotReadyAndAnswersInTime() throws IOException {
    int sick = cluster.nodes.leaderOf("0");
    int sound = (sick + 1) % 3;
    try (var _ = cluster.infect(sick, "hang", "")) {
      cluster.awaitWarning(sound, "KvorumDiskHung: The disk of node%d hangs".formatted(sick));
      awaitLeadersOff(sick);
      assertFalse(cluster.nodes.isReady(sick));
      assertTrue(cluster.warnings(sound).contains("have no replica to spare"));
      assertTrue(cluster.kv(sound, "status").matches("(?s).*node%d +unhealthy.*".formatted(sick)));
      assertTrue(refusalToStop(sound).contains("node%d is sick: its disk hangs".formatted(sick)));
      putAndGetThroughAll();
      cluster.succeed(sound, "PUT", "/kv/carts/a", "sound");
      assertEquals(503, cluster.send(sick, "PUT", "/kv/carts/b", "sick").status());
    }
  }

  @Test
  void aNodeWhoseDiskCrawlsLeadsNothing() throws IOException {
    try (var _ = cluster.infect(1, "slow", "")) {
      cluster.awaitWarning(0, "KvorumDiskSlow: The disk of node1 is slow");
      awaitLeadersOff(1);
      assertTrue(cluster.nodes.isReady(1));
      putAndGetThroughAll();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leadersMoveToTheNodeThatAllReach(boolean isBothWays) throws IOException {
    try (var _ = cut(0, 1);
        var _ = isBothWays ? cut(1, 0) : null) {
      cluster.awaitWarning(2, "KvorumLinkBroken: node0 can't reach node1.");
      awaitLeadersOff(0);
      awaitLeadersOff(1);
      putAndGetThroughAll();
      for (int node = 0; node < 3; node++) {
        assertFalse(cluster.warnings(node).contains("KvorumNodeDown"), cluster.warnings(node));
      }
    }
  }

  @Test
  void aNodeWithoutProcessorIsNamedAndItsDiskIsNotBlamed() throws Exception {
    var named =
        CompletableFuture.runAsync(
                () -> cluster.awaitWarning(0, "KvorumNodeStarved: node2 gets no processor"),
                Thread::startVirtualThread)
            .thenApply(_ -> cluster.warnings(0));
    while (!named.isDone()) {
      cluster.nodes.pause(2);
      Thread.sleep(400);
      cluster.nodes.resume(2);
      Thread.sleep(100);
    }
    assertFalse(named.get().contains("The disk of node2"), named.get());
  }

  @Test
  void theStatusNamesADeadNodeWhicheverNodeIsAsked() throws Exception {
    cluster.nodes.kill(2);
    try {
      cluster.awaitWarning(0, "KvorumNodeDown: node2 is silent");
      String status = cluster.kv(0, "status");
      assertTrue(
          status.matches(
              "(?s)cluster \\S+, 2 of 3 nodes answer.*node0 +ready.*node1 +ready.*node2 +silent.*"),
          status);
    } finally {
      cluster.nodes.revive(2);
    }
  }

  private static Closeable cut(int from, int to) throws IOException {
    return cluster.infect(from, "cut", Integer.toString(cluster.nodes.peerPort(to)));
  }

  private static void awaitLeadersOff(int node) {
    ProcessCluster.await("node" + node + " leads nothing", () -> cluster.leaderships(node) == 0);
  }

  private static String refusalToStop(int node) throws IOException {
    try (var http = new RawHttp(cluster.nodes.adminPort(node), 15_000)) {
      RawHttp.Answer answer = http.send("GET", "/admin/safe-to-stop", Map.of(), "");
      assertEquals(409, answer.status(), answer::toString);
      return answer.body();
    }
  }

  private static void putAndGetThroughAll() {
    for (int key = 0; key < KEYS; key++) {
      for (int node = 0; node < 3; node++) {
        String value = UUID.randomUUID().toString();
        cluster.succeed(node, "PUT", "/kv/default/k" + key, value);
        assertEquals(value, cluster.succeed((node + 1) % 3, "GET", "/kv/default/k" + key, ""));
      }
    }
  }
}
