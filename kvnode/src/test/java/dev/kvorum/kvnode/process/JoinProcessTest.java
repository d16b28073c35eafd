package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes join a running cluster and are removed from it, while clients write. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class JoinProcessTest {

  private static final List<String> FLAGS = List.of("--dead-after=3s", "--zone=here");

  private static final int MOVES = Integer.getInteger("process.moves", 20);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void threeNodesBecomeFiveAndThreeAgainAndNoAcknowledgedWriteIsLost() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "rocksdb", FLAGS)) {
      cluster.awaitReady();
      try (var keyWriters = new KeyWriters(cluster, 3)) {
        int fourth = cluster.add();
        int fifth = cluster.add();
        cluster.awaitReady();
        await("the new ones have data", () -> hasData(cluster, fourth) && hasData(cluster, fifth));
        leave(cluster, fourth);
        leave(cluster, 0);
        keyWriters.stop();
        assertTrue(keyWriters.written() > 100, () -> keyWriters.written() + " writes");
        keyWriters.readAll(1);
        JsonNode nodes = cluster.admin(1, "GET", "/admin/cluster").path("nodes");
        assertEquals(3, nodes.size());
        nodes.forEach(node -> assertEquals("here", node.path("zone").asText(), node::toString));
      }
    }
  }

  /** Only one node is left to refuse the removed one. */
  @RepeatedTest(3)
  void aNodeOfTwoExitsAlthoughItIsRemovedAsSoonAsItIsEmpty() throws Exception {
    try (var cluster = new ProcessCluster(folder, 1, "memory", List.of())) {
      cluster.awaitReady();
      int joined = cluster.add();
      await("the new one has data", () -> hasData(cluster, joined));
      leave(cluster, 0);
    }
  }

  @Test
  void aWipedNodeComesBackAsANewOneByItself() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", FLAGS)) {
      cluster.awaitReady();
      try (var keyWriters = new KeyWriters(cluster, 1)) {
        cluster.kill(2);
        String before = idOf(cluster, 2);
        Files.move(cluster.data(2), folder.resolve("wiped"));
        cluster.start(2); // its cluster file lists the founders, which this new disk is not
        await(
            "it has data under its new id, and its old one is gone",
            () -> !idOf(cluster, 2).equals(before) && hasData(cluster, 2) && size(cluster) == 3);
        keyWriters.stop();
        keyWriters.readAll(0);
      }
    }
  }

  @Test
  void aNodeThatIsRemovedEndsAndComesBackAsANewOneWhenItIsStartedToJoin() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", FLAGS)) {
      cluster.awaitReady();
      int fourth = cluster.add();
      await("it is in", () -> cluster.isReady(fourth) && size(cluster) == 4);
      String before = idOf(cluster, fourth);
      leave(cluster, fourth);
      cluster.start(fourth);
      await("it is in as another", () -> cluster.isReady(fourth) && size(cluster) == 4);
      assertTrue(Files.exists(cluster.data(fourth).resolve("removed-" + before)));
      assertTrue(!idOf(cluster, fourth).equals(before));
    }
  }

  @Test
  void aNodeThatWasRemovedWhileItWasDownMakesRoomForANewOneInTheSameProcess() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "rocksdb", FLAGS)) {
      cluster.awaitReady();
      int fourth = cluster.add();
      await("it has data", () -> cluster.isReady(fourth) && hasData(cluster, fourth));
      String before = idOf(cluster, fourth);
      cluster.kill(fourth);
      await("it is dead and empty", () -> isEmpty(cluster, fourth));
      cluster.admin(1, "DELETE", "/admin/nodes/" + before);
      cluster.start(fourth);
      await("it is in as another", () -> cluster.isReady(fourth) && size(cluster) == 4);
      assertTrue(Files.exists(cluster.data(fourth).resolve("removed-" + before)));
      await("it has data again", () -> hasData(cluster, fourth));
    }
  }

  @Test
  void allAddressesMayChangeAtOnceAgainAndAgain() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", FLAGS)) {
      cluster.awaitReady();
      for (int move = 0; move < MOVES; move++) {
        write(cluster, move);
        cluster.killAll();
        cluster.startAllElsewhere();
        cluster.awaitReady();
        int last = move;
        for (int node = 0; node < cluster.size(); node++) {
          assertEquals("move " + last, read(cluster, node, last));
        }
        await("all know where all are", () -> addresses(cluster).equals(actual(cluster)));
      }
    }
  }

  private static void write(ProcessCluster cluster, int move) throws IOException {
    try (var http = new PatientHttp(cluster, move % cluster.size())) {
      assertEquals(201, http.put("m" + move, "move " + move).status());
    }
  }

  private static String read(ProcessCluster cluster, int node, int move) throws IOException {
    try (var http = new PatientHttp(cluster, node)) {
      return http.get("m" + move).body();
    }
  }

  /** The addresses of all nodes, as each node knows them. */
  private static List<List<String>> addresses(ProcessCluster cluster) {
    List<List<String>> all = new ArrayList<>();
    for (int node = 0; node < cluster.size(); node++) {
      List<String> known = new ArrayList<>();
      cluster.status(node).path("nodes").forEach(each -> known.add(each.path("address").asText()));
      all.add(known.stream().sorted().toList());
    }
    return all;
  }

  private static List<List<String>> actual(ProcessCluster cluster) {
    List<String> now = new ArrayList<>();
    for (int node = 0; node < cluster.size(); node++) {
      now.add("127.0.0.1:" + cluster.peerPort(node));
    }
    return Collections.nCopies(cluster.size(), now.stream().sorted().toList());
  }

  private static void leave(ProcessCluster cluster, int node) throws IOException {
    String path = "/admin/nodes/" + idOf(cluster, node);
    cluster.admin(1, "POST", path + "/drain");
    await("node " + node + " is empty", () -> isEmpty(cluster, node));
    cluster.admin(1, "DELETE", path);
    await("it ends", () -> !cluster.isRunning(node));
    assertEquals(0, cluster.exitCode(node));
  }

  private static int size(ProcessCluster cluster) {
    return cluster.awaitStatus(1).path("nodes").size();
  }

  /** The node's id in the map of a node that stays; the newest, if an old one is still there. */
  private static String idOf(ProcessCluster cluster, int node) {
    List<String> ids = new ArrayList<>();
    for (JsonNode each : cluster.awaitStatus(1).path("nodes")) {
      if (each.path("address").asText().equals("127.0.0.1:" + cluster.peerPort(node))) {
        ids.add(each.path("id").asText());
      }
    }
    return ids.isEmpty() ? "" : ids.getLast();
  }

  private static boolean hasData(ProcessCluster cluster, int node) {
    return shardsOn(cluster, node).stream()
        .anyMatch(shard -> !shard.path("id").asText().equals("0"));
  }

  private static boolean isEmpty(ProcessCluster cluster, int node) {
    return shardsOn(cluster, node).isEmpty();
  }

  private static List<JsonNode> shardsOn(ProcessCluster cluster, int node) {
    String id = idOf(cluster, node);
    List<JsonNode> shards = new ArrayList<>();
    for (JsonNode shard : cluster.awaitStatus(1).path("shards")) {
      for (JsonNode each : shard.path("nodes")) {
        if (each.asText().equals(id)) {
          shards.add(shard);
        }
      }
    }
    return shards;
  }

  private static void await(String what, java.util.function.BooleanSupplier holds) {
    ProcessCluster.await(what, holds);
  }
}
