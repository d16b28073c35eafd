package dev.kvorum.kvnode.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * This build opens the data of a release and finds every key. {@code src/test/resources/released}
 * has, for each engine, the data directories of three killed nodes and the rows of an earlier scan.
 */
@Timeout(600)
class ReleasedDataTest {

  private static final String RELEASE = "/released/c50bb3f/";
  private static final int NODES = 3;

  /** Much longer than needed: three nodes in one process replay a few hundred entries. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir private Path folder;

  private final List<NodeServer> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (NodeServer node : nodes) {
      node.stop();
    }
  }

  @ParameterizedTest
  @EnumSource
  void opensWhole(EngineKind engine) throws Exception {
    String name = engine.name().toLowerCase(Locale.ROOT);
    unpack(RELEASE + name + ".zip");
    int first = FreePorts.first(3 * NODES);
    List<Integer> ports = IntStream.range(first, first + 3 * NODES).boxed().toList();
    List<Integer> peers = ports.subList(0, NODES);
    for (int node = 0; node < NODES; node++) {
      nodes.add(start(node, peers, ports.get(NODES + node), ports.get(2 * NODES + node)));
    }
    awaitReady();
    for (int node = 0; node < NODES; node++) {
      assertEquals(rows(RELEASE + name + ".jsonl"), scan(ports.get(NODES + node)));
      assertFalse(
          Files.readString(folder.resolve("node" + (node + 1)).resolve("node.json"))
              .contains("level"),
          "the release must still open this disk");
    }
  }

  /** Uses new ports, as other programs may have the old ones, and tells each node all addresses. */
  private NodeServer start(int node, List<Integer> peers, int clientPort, int adminPort)
      throws IOException {
    String all = peers.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    Map<String, String> flags =
        Map.of(
            "data", folder.resolve("node" + (node + 1)).toString(),
            "join", all,
            "client-port", Integer.toString(clientPort),
            "admin-port", Integer.toString(adminPort),
            "peer-port", peers.get(node).toString());
    return NodeServer.start(ConfigReader.read(flags, Map.of()));
  }

  private void awaitReady() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!nodes.stream().allMatch(node -> node.control().status().phase() == Phase.READY)) {
      assertTrue(System.nanoTime() < deadline, () -> "not ready: " + details());
      LockSupport.parkNanos(20_000_000);
    }
  }

  private List<String> details() {
    return nodes.stream().map(node -> node.control().status()).map(NodeStatus::detail).toList();
  }

  private static List<String> scan(int port) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/kv/default?limit=1000&timeout=60s");
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> answer =
          client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(200, answer.statusCode(), answer::body);
      return answer.body().lines().toList();
    }
  }

  private static List<String> rows(String resource) throws IOException {
    try (InputStream rows = ReleasedDataTest.class.getResourceAsStream(resource)) {
      return new String(rows.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private void unpack(String resource) throws IOException {
    try (var zip = new ZipInputStream(ReleasedDataTest.class.getResourceAsStream(resource))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }
}
