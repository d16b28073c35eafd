package dev.kvorum.kvnode.process;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * This build opens the data of each release and finds every key. {@code
 * src/test/resources/released} has the data directories of three killed nodes and the rows of
 * earlier scans: of 0.1.0 for each engine, and of the later releases with a keyspace of each kind
 * and two backups. The releases from 0.4.0 on also have a backup with increments.
 */
@Timeout(600)
@Tag("process")
class ReleasedDataTest {

  private static final String FIRST_RELEASE = "/released/c50bb3f/";
  private static final String BACKUP_KEY = "0123456789abcdef".repeat(4);
  private static final int NODES = 3;

  /** Much longer than needed: three nodes in one process replay a few hundred entries. */
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The releases after the first. */
  enum Release {
    SECOND("1c60a9d5", 2, "default", "lmdb", "leveldb", "memory", "sessions"),
    THIRD("60c6fa65", 3, "default", "lmdb", "leveldb", "memory", "sessions", "carts", "restored"),
    FOURTH(
        "c10699a1",
        4,
        "default",
        "lmdb",
        "leveldb",
        "memory",
        "sessions",
        "carts",
        "restored",
        "feed"),
    FIFTH("5ad8f53f", 5, FOURTH.backedUp.toArray(String[]::new)),
    SIXTH(
        "a8b12581",
        6,
        Stream.concat(FIFTH.backedUp.stream(), Stream.of("merged")).toArray(String[]::new)),
    SEVENTH("ccadd8196", 7, SIXTH.backedUp.toArray(String[]::new));

    final String data;
    final int level;
    final List<String> backedUp;

    Release(String commit, int level, String... backedUp) {
      data = "/released/" + commit + "/data.zip";
      this.level = level;
      this.backedUp = List.of(backedUp);
    }
  }

  @TempDir private Path folder;

  private final List<NodeServer> nodes = new ArrayList<>();
  private int firstPort;

  @AfterEach
  void stop() throws IOException {
    for (NodeServer node : nodes) {
      node.stop();
    }
    nodes.clear();
  }

  @ParameterizedTest
  @EnumSource
  void theFirstReleaseOpensWhole(EngineKind engine) throws Exception {
    String name = engine.name().toLowerCase(Locale.ROOT);
    unpack(FIRST_RELEASE + name + ".zip");
    List<String> rows = rows(FIRST_RELEASE + name + ".jsonl");
    start(folder);
    assertRows(rows, "default");
    assertDiskLevel(FeatureLevel.FIRST, folder);

    kv("upgrade", "finish");
    assertDiskLevel(FeatureLevel.NEWEST, folder);
    assertRows(rows, "default");
  }

  @ParameterizedTest
  @EnumSource
  void aLaterReleaseOpensWholeBeforeAndAfterItsUpgradeIsFinished(Release release) throws Exception {
    unpack(release.data);
    Path cluster = folder.resolve("cluster");
    start(cluster);
    assertWhole(release);
    assertDiskLevel(release.level, cluster);

    kv("upgrade", "finish");
    assertDiskLevel(FeatureLevel.NEWEST, cluster);
    assertWhole(release);

    stop();
    start(cluster);
    assertWhole(release);
    kv("keyspaces", "undrop", "6");
    assertRows(expected("dropped"), "dropped");
  }

  /** TTLs go on by the wall clock in a backup, and those of these backups end in December 2036. */
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void backupsOfAReleaseAreRestored(Release release) throws Exception {
    unpack(release.data);
    start(folder.resolve("cluster"));
    assertRestored(release, "backups");
    kv("upgrade", "finish");
    Path key = Files.writeString(folder.resolve("backup.key"), BACKUP_KEY);
    assertRestored(release, "encrypted", "--key-file=" + key);
  }

  @Test
  void aLeaderlessKeyspaceIsBackedUpOnceTheUpgradeIsFinished() throws Exception {
    unpack(Release.SECOND.data);
    start(folder.resolve("cluster"));
    String backups = folder.resolve("new-backups").toString();
    String said = kv("backup", "create", "--to", backups);
    assertTrue(said.endsWith("left out: carts (leaderless)\n"), said);
    Typed named = Typed.with("KVORUM_ADMIN", "127.0.0.1:" + adminPort(0));
    assertEquals(3, named.run("backup", "create", "--to", backups, "--keyspace=carts"));
    assertTrue(named.err().contains("needs the upgrade to be finished"), named.err());

    kv("upgrade", "finish");
    kv("backup", "create", "--to", backups);
    assertEquals(
        expected("carts"),
        kv("backup", "cat", "latest", "--in", backups, "--keyspace=carts")
            .replaceAll(",\"permanent\":true.*}", "}")
            .lines()
            .toList());
  }

  @Test
  void theThirdReleaseKeepsItsCounterItsFactorAndItsRestoreRecord() throws Exception {
    unpack(Release.THIRD.data);
    start(folder.resolve("cluster"));
    kv("upgrade", "finish");

    assertEquals("7", kv("add", "count", "2").strip());
    assertEquals(1, admin("keyspaces/leveldb").path("replicationFactor").asInt());
    JsonNode record = admin("restores").path("restores").path(0);
    assertEquals("drill", record.path("name").asText(), record::toString);
    assertEquals("completed", record.path("phase").asText(), record::toString);
  }

  @Test
  void theFifthReleaseKeepsTheLimitsOfAUserAndALogOfWrites() throws Exception {
    unpack(Release.FIFTH.data);
    start(folder.resolve("cluster"));
    kv("upgrade", "finish");

    JsonNode limits = admin("users/orders").path("limits");
    assertEquals(500, limits.path("requestsPerSecond").asInt(), limits::toString);
    assertEquals(10 << 20, limits.path("bytesPerSecond").asInt(), limits::toString);
    assertTrue(admin("keyspaces/feed").path("logWrites").asBoolean());
  }

  @ParameterizedTest
  @EnumSource(from = "FOURTH")
  void incrementsOfAReleaseAreVerifiedAndRestored(Release release) throws Exception {
    unpack(release.data);
    start(folder.resolve("cluster"));
    String points = "--in=" + folder.resolve("points");
    kv("backup", "verify", "latest", points);
    ProcessCluster.await("the coordinator hears all nodes", this::areAllHeard);
    kv("backup", "restore", "latest", points, "--keyspace=feed", "--as=copy");
    assertEquals(expected("feed"), scan(0, "copy"));
  }

  private void assertWhole(Release release) throws Exception {
    for (String keyspace : release.backedUp) {
      assertRows(expected(keyspace), keyspace);
    }
    assertRows(expected("carts"), "carts");
    String sessions = kv("export", "--keyspace=sessions");
    assertEquals(
        expected("sessions").size(), sessions.lines().filter(row -> row.contains("ttlMs")).count());
    String users = kv("users", "list");
    assertTrue(users.contains("orders"), users);
  }

  private void assertRestored(Release release, String backups, String... options) throws Exception {
    for (String keyspace : release.backedUp) {
      String copy = backups + "-" + keyspace;
      var words = new ArrayList<>(List.of("backup", "restore", "latest", "--as=" + copy));
      words.addAll(List.of("--in=" + folder.resolve(backups), "--keyspace=" + keyspace));
      words.addAll(List.of(options));
      ProcessCluster.await("the coordinator hears all nodes", this::areAllHeard);
      kv(words.toArray(String[]::new));
      assertEquals(expected(keyspace), scan(0, copy), copy);
    }
  }

  /** Only such nodes get replicas of a new keyspace. */
  private boolean areAllHeard() {
    JsonNode cluster = admin("cluster");
    return cluster.path("conductorHeard").asBoolean()
        && cluster.path("nodes").valueStream().allMatch(node -> node.path("reachable").asBoolean());
  }

  private JsonNode admin(String path) {
    URI uri = URI.create("http://127.0.0.1:" + adminPort(0) + "/admin/" + path);
    try (InputStream answer = uri.toURL().openStream()) {
      return new ObjectMapper().readTree(answer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertRows(List<String> rows, String keyspace) throws Exception {
    for (int node = 0; node < NODES; node++) {
      assertEquals(rows, scan(node, keyspace), keyspace + " on node " + node);
    }
  }

  /** A release opens a disk only up to its own level. */
  private static void assertDiskLevel(int level, Path cluster) throws IOException {
    for (int node = 0; node < NODES; node++) {
      JsonNode identity =
          new ObjectMapper().readTree(data(cluster, node).resolve("node.json").toFile());
      assertEquals(
          level == FeatureLevel.FIRST ? "" : Integer.toString(level),
          identity.path("level").asText());
    }
  }

  /** Uses new ports, as other programs may have the old ones, and tells each node all addresses. */
  private void start(Path cluster) throws IOException {
    firstPort = FreePorts.first(3 * NODES);
    String all =
        IntStream.range(0, NODES)
            .mapToObj(node -> "127.0.0.1:" + (firstPort + node))
            .collect(Collectors.joining(","));
    for (int node = 0; node < NODES; node++) {
      Map<String, String> flags =
          Map.of(
              "data", data(cluster, node).toString(),
              "join", all,
              "client-port", Integer.toString(clientPort(node)),
              "admin-port", Integer.toString(adminPort(node)),
              "peer-port", Integer.toString(firstPort + node));
      nodes.add(NodeServer.start(ConfigReader.read(flags, Map.of())));
    }
    awaitReady();
    ProcessCluster.await("all nodes are connected", () -> !kv("upgrade").contains("not connected"));
  }

  private static Path data(Path cluster, int node) {
    return cluster.resolve("node" + (node + 1));
  }

  private int clientPort(int node) {
    return firstPort + NODES + node;
  }

  private int adminPort(int node) {
    return firstPort + 2 * NODES + node;
  }

  private String kv(String... words) {
    Typed typed =
        Typed.with("KVORUM_ADMIN", "127.0.0.1:" + adminPort(0))
            .and("KVORUM_ENDPOINTS", "127.0.0.1:" + clientPort(0));
    assertEquals(0, typed.run(words), typed::err);
    return typed.out();
  }

  private List<String> expected(String keyspace) throws IOException {
    return Files.readAllLines(folder.resolve("expected").resolve(keyspace + ".ndjson"));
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

  /** The rows without the time that they have left. */
  private List<String> scan(int node, String keyspace) throws IOException, InterruptedException {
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
        Files.copy(zip, file, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
