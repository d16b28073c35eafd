package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The disks of three killed nodes of a release, and the rows that its scans gave. This build runs
 * the nodes in the test's process.
 */
final class ReleasedCluster implements AutoCloseable {

  static final int NODES = 3;

  private final Release release;
  private final Path folder;
  private final Map<Integer, NodeServer> nodes = new TreeMap<>();

  /** New ports, as other programs may have the old ones. */
  private final int firstPort = FreePorts.first(3 * NODES);

  ReleasedCluster(Release release, Path folder) throws IOException {
    this(release, folder, EngineKind.ROCKSDB);
  }

  /**
   * @param engine the first release has a cluster for each engine, and the later ones a keyspace
   */
  ReleasedCluster(Release release, Path folder, EngineKind engine) throws IOException {
    this.release = release;
    this.folder = folder;
    if (release == Release.FIRST) {
      String name = release.folder + "/" + engine.name().toLowerCase(Locale.ROOT);
      unpack(name + ".zip", folder.resolve("cluster"));
      try (InputStream rows = Release.class.getResourceAsStream(name + ".jsonl")) {
        Files.copy(
            rows, Files.createDirectory(folder.resolve("expected")).resolve("default.ndjson"));
      }
    } else {
      unpack(release.folder + "/data.zip", folder);
    }
  }

  void startAll() throws IOException {
    for (int node = 0; node < NODES; node++) {
      start(node, Map.of());
    }
    awaitReady();
    ProcessCluster.await("all nodes are connected", () -> !kv("upgrade").contains("not connected"));
  }

  void start(int node, Map<String, String> moreSettings) throws IOException {
    Map<String, String> settings = new HashMap<>(settings(node));
    settings.putAll(moreSettings);
    nodes.put(node, NodeServer.start(ConfigReader.read(settings, Map.of())));
  }

  Map<String, String> settings(int node) {
    String all =
        IntStream.range(0, NODES)
            .mapToObj(each -> "127.0.0.1:" + (firstPort + each))
            .collect(Collectors.joining(","));
    return Map.of(
        "data", data(node).toString(),
        "join", all,
        "client-port", Integer.toString(clientPort(node)),
        "admin-port", Integer.toString(adminPort(node)),
        "peer-port", Integer.toString(firstPort + node));
  }

  void awaitReady() {
    for (int node : nodes.keySet()) {
      ProcessCluster.await("node " + node + " is ready", () -> status(node).phase() == Phase.READY);
    }
  }

  NodeStatus status(int node) {
    return nodes.get(node).control().status();
  }

  void stop() throws IOException {
    for (NodeServer node : nodes.values()) {
      node.stop();
    }
    nodes.clear();
  }

  @Override
  public void close() throws IOException {
    stop();
  }

  /** A release opens a disk only up to its own level. */
  void assertDiskLevel(int level) {
    for (int node : nodes.keySet()) {
      assertEquals(level, levelIn(node, "node.json"), "the disk of node " + node);
    }
  }

  int levelIn(int node, String file) {
    try {
      return new ObjectMapper()
          .readTree(data(node).resolve(file).toFile())
          .path("level")
          .asInt(FeatureLevel.FIRST);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path data(int node) {
    return folder.resolve("cluster").resolve("node" + (node + 1));
  }

  void assertWhole() throws Exception {
    for (String keyspace : release.backedUp) {
      assertRows(expected(keyspace), keyspace);
    }
    if (release == Release.FIRST) {
      return;
    }
    assertRows(expected("carts"), "carts");
    String sessions = kv("export", "--keyspace=sessions");
    assertEquals(
        expected("sessions").size(), sessions.lines().filter(row -> row.contains("ttlMs")).count());
    String users = kv("users", "list");
    assertTrue(users.contains("orders"), users);
  }

  /** Only such nodes get replicas of a new keyspace. */
  boolean areAllHeard() {
    JsonNode cluster = admin("cluster");
    return cluster.path("conductorHeard").asBoolean()
        && cluster.path("nodes").valueStream().allMatch(node -> node.path("reachable").asBoolean());
  }

  JsonNode admin(String path) {
    URI uri = URI.create("http://127.0.0.1:" + adminPort(0) + "/admin/" + path);
    try (InputStream answer = uri.toURL().openStream()) {
      return new ObjectMapper().readTree(answer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void assertRows(List<String> rows, String keyspace) throws Exception {
    for (int node : nodes.keySet()) {
      assertEquals(rows, scan(node, keyspace), keyspace + " on node " + node);
    }
  }

  int clientPort(int node) {
    return firstPort + NODES + node;
  }

  int adminPort(int node) {
    return firstPort + 2 * NODES + node;
  }

  String kv(String... words) {
    Typed typed =
        Typed.with("KVORUM_ADMIN", "127.0.0.1:" + adminPort(0))
            .and("KVORUM_ENDPOINTS", "127.0.0.1:" + clientPort(0));
    assertEquals(0, typed.run(words), typed::err);
    return typed.out();
  }

  List<String> expected(String keyspace) throws IOException {
    return Files.readAllLines(folder.resolve("expected").resolve(keyspace + ".ndjson"));
  }

  /** The rows without the time that they have left. */
  List<String> scan(int node, String keyspace) throws IOException, InterruptedException {
    URI uri =
        URI.create(
            "http://127.0.0.1:%d/kv/%s?limit=1000&timeout=60s"
                .formatted(clientPort(node), keyspace));
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> answer =
          client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(200, answer.statusCode(), answer::body);
      return answer.body().replaceAll(",\"ttlMs\":\\d+", "").lines().toList();
    }
  }

  private static void unpack(String resource, Path into) throws IOException {
    try (var zip = new ZipInputStream(Release.class.getResourceAsStream(resource))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = into.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }
}
