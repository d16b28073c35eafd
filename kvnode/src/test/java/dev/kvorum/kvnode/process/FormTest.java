package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.engine.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are all started with {@code kv serve --form=A,B,C}, and killed in between. */
@Tag("process")
@Timeout(1800)
@Tag("smoke")
class FormTest {

  private static final int NODES = 3;
  private static final int TIMEOUT_MILLIS = 10_000;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<Optional<Process>> processes =
      new ArrayList<>(List.of(Optional.empty(), Optional.empty(), Optional.empty()));

  /** The client, admin and peer port of each node. */
  private final List<List<Integer>> ports = ports();

  @AfterEach
  void end() throws InterruptedException {
    for (int node = 0; node < NODES; node++) {
      kill(node);
    }
  }

  @Test
  void threeNodesFormOneClusterHoweverTheyAreKilledAndAWipedOneComesBack() throws Exception {
    start(0);
    start(1);
    for (int node : List.of(0, 1)) {
      await(node, "waits for " + peer(2) + ", which doesn't answer");
      assertEquals("waiting-to-join", status(node).path("phase").asText());
    }
    kill(0);
    await(1, "waits for " + peer(0) + ", which doesn't answer");
    start(2);
    start(0);
    String cluster = awaitCluster();
    write("a", "1");

    for (int node = 0; node < NODES; node++) {
      kill(node);
    }
    for (int node = 0; node < NODES; node++) {
      start(node);
    }
    assertEquals(cluster, awaitCluster());
    write("b", "2");

    kill(0);
    String before = Files.readString(data(0).resolve("node.json"));
    Directories.delete(data(0));
    start(0);
    assertEquals(cluster, awaitCluster());
    assertNotEquals(before, Files.readString(data(0).resolve("node.json")));
    assertEquals("1", read(0, "a"));
    assertEquals("2", read(0, "b"));
  }

  private void start(int node) throws IOException {
    String form =
        Stream.iterate(0, next -> next + 1)
            .limit(NODES)
            .map(this::peer)
            .collect(Collectors.joining(","));
    var arguments =
        List.of(
            "serve",
            "--data=" + data(node),
            "--client-port=" + ports.get(node).get(0),
            "--admin-port=" + ports.get(node).get(1),
            "--peer-port=" + ports.get(node).get(2),
            "--form=" + form,
            "--form-shards=2",
            "--form-engine=memory");
    processes.set(
        node,
        Optional.of(
            PackagedNode.command(arguments)
                .redirectErrorStream(true)
                .redirectOutput(
                    ProcessBuilder.Redirect.appendTo(
                        folder.resolve("node" + node + ".log").toFile()))
                .start()));
  }

  /** kill -9. */
  private void kill(int node) throws InterruptedException {
    if (processes.get(node).isPresent()) {
      processes.get(node).get().destroyForcibly().waitFor();
    }
  }

  private String peer(int node) {
    return "127.0.0.1:" + ports.get(node).get(2);
  }

  private Path data(int node) {
    return folder.resolve("node" + node);
  }

  private void await(int node, String words) {
    ProcessCluster.await(
        "node " + node + " says: " + words,
        () -> status(node).path("detail").asText().contains(words));
  }

  /** Waits until all nodes are ready, and returns the cluster id that they agree on. */
  private String awaitCluster() {
    for (int node = 0; node < NODES; node++) {
      int each = node;
      ProcessCluster.await(
          "node " + node + " is ready", () -> status(each).path("phase").asText().equals("ready"));
    }
    List<String> ids =
        Stream.of(0, 1, 2).map(node -> status(node).path("clusterId").asText()).distinct().toList();
    assertEquals(1, ids.size(), ids::toString);
    return ids.getFirst();
  }

  private JsonNode status(int node) {
    try (var http = new RawHttp(ports.get(node).get(1), TIMEOUT_MILLIS)) {
      return new ObjectMapper().readTree(http.send("GET", "/admin/status", Map.of(), "").body());
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  private void write(String key, String value) throws IOException {
    try (var http = new RawHttp(ports.get(1).get(0), 3 * TIMEOUT_MILLIS)) {
      int status =
          http.send("PUT", "/kv/default/" + key + "?timeout=25s", Map.of(), value).status();
      assertTrue(status == 200 || status == 201, () -> "PUT: " + status);
    }
  }

  private String read(int node, String key) throws IOException {
    try (var http = new RawHttp(ports.get(node).get(0), 3 * TIMEOUT_MILLIS)) {
      return http.send("GET", "/kv/default/" + key + "?timeout=25s", Map.of(), "").body();
    }
  }

  private static List<List<Integer>> ports() {
    int first = FreePorts.first(3 * NODES);
    return List.of(
        List.of(first, first + 1, first + 2),
        List.of(first + 3, first + 4, first + 5),
        List.of(first + 6, first + 7, first + 8));
  }
}
