package dev.kvorum.kvnode.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.log.SyncPolicy;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.node.NodeResources;
import dev.kvorum.kvnode.node.NodeThreads;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Real nodes with small logs in this JVM, for tests with hundreds of starts. */
final class EmbeddedCluster implements AutoCloseable {

  private static final long RESERVE_BYTES = 64 << 10;

  private final Path folder;
  private final NodeServer[] nodes;
  private final int firstPort;
  private final Map<String, String> settings;

  private final Map<String, Integer> replicasByKeyspace = new HashMap<>();

  /** What would have ended a process. */
  private final List<Throwable> crashes = new CopyOnWriteArrayList<>();

  EmbeddedCluster(Path folder, int size, Map<String, String> settings) {
    this.settings = settings;
    this.folder = folder;
    nodes = new NodeServer[size];
    firstPort = FreePorts.first(3 * size);
    replicasByKeyspace.put("default", Math.min(size, 3));
  }

  Path data(int node) {
    return folder.resolve("node" + node);
  }

  NodeServer server(int node) {
    return nodes[node];
  }

  void startAll() throws IOException {
    for (int node = 0; node < nodes.length; node++) {
      start(node);
    }
  }

  void start(int node) throws IOException {
    start(node, "form", RESERVE_BYTES);
  }

  /** The node needs more free space than the disk has, and so takes its disk for full. */
  void startWithoutRoom(int node) throws IOException {
    start(node, "form", Files.getFileStore(folder).getUsableSpace());
  }

  /** The node loses its disk, and joins as a new one. */
  void replace(int node) throws IOException {
    stop(node);
    Directories.delete(data(node));
    start(node, "join", RESERVE_BYTES);
  }

  private void start(int node, String peersSetting, long reserveBytes) throws IOException {
    String all =
        IntStream.range(0, nodes.length)
            .mapToObj(each -> "127.0.0.1:" + port(each, 2))
            .collect(Collectors.joining(","));
    var flags =
        new HashMap<>(
            Map.of(
                "data",
                data(node).toString(),
                "name",
                "node" + node,
                peersSetting,
                all,
                "warm-up",
                "off"));
    flags.putAll(
        Map.of(
            "client-port",
            "" + port(node, 0),
            "admin-port",
            "" + port(node, 1),
            "peer-port",
            "" + port(node, 2)));
    flags.putAll(settings);
    flags.keySet().removeIf(name -> name.startsWith("form-") && !flags.containsKey("form"));
    var threads = new NodeThreads((_, failure) -> crashes.add(failure));
    var wal = new WalOptions(256 << 10, 64 << 10, 64 << 10, 1, SyncPolicy.ALWAYS, reserveBytes);
    nodes[node] =
        NodeServer.open(
            ConfigReader.read(flags, Map.of()),
            new NodeResources(threads, new HeapBudget(128 << 20), _ -> wal));
  }

  void stop(int node) throws IOException {
    NodeServer server = nodes[node];
    nodes[node] = null;
    if (server != null) {
      server.close();
    }
  }

  /**
   * Waits until {@code trouble} has been empty for so long. A node that was given up starts again,
   * as its process would do.
   */
  void await(Duration steady, Callable<String> trouble) throws Exception {
    long begun = System.nanoTime();
    for (var soundSince = OptionalLong.empty(); ; Thread.sleep(100)) {
      if (!crashes.isEmpty()) {
        throw new AssertionError("a node has crashed", crashes.getFirst());
      }
      for (int node = 0; node < nodes.length; node++) {
        if (nodes[node] != null && nodes[node].removal().isDone()) {
          stop(node);
          start(node);
        }
      }
      String found = trouble.call();
      long now = System.nanoTime();
      // From the end of a check, as its own reads may uncover damage.
      soundSince = found.isEmpty() ? OptionalLong.of(soundSince.orElse(now)) : OptionalLong.empty();
      if (soundSince.isEmpty()) {
        if (now - begun > Duration.ofSeconds(Long.getLong("damage.seconds", 180)).toNanos()) {
          throw new OutOfTime(found);
        }
      } else if (now - soundSince.getAsLong() >= steady.toNanos()) {
        return;
      }
    }
  }

  /** Empty if all nodes are ready, and each replica is in its place with its own data. */
  String unrest() throws IOException {
    for (NodeServer node : nodes) {
      if (node.control().status().phase() != NodeControl.Phase.READY) {
        return "not ready: " + node.control().status().detail();
      }
    }
    JsonNode cluster = admin("/admin/cluster");
    boolean rests =
        cluster.path("nodes").size() == nodes.length
            && cluster.path("operations").isEmpty()
            && cluster
                .path("shards")
                .valueStream()
                .allMatch(
                    shard ->
                        shard.path("replicas").size() == replicasOf(shard)
                            && shard
                                .path("replicas")
                                .valueStream()
                                .allMatch(EmbeddedCluster::isInPlace));
    return rests ? "" : cluster.toString();
  }

  private int replicasOf(JsonNode shard) {
    return replicasByKeyspace.getOrDefault(shard.path("keyspace").asText(), nodes.length);
  }

  private static boolean isInPlace(JsonNode replica) {
    return replica.path("heard").asBoolean() && !replica.path("adopting").asBoolean();
  }

  /** To node 0, as the following. */
  RawHttp.Answer send(String method, String path, String body) throws IOException {
    try (var http = new RawHttp(port(0, 0), 60_000)) {
      return http.send(method, path, Map.of(), body);
    }
  }

  JsonNode admin(String path) throws IOException {
    try (var http = new RawHttp(port(0, 1), 60_000)) {
      return new ObjectMapper().readTree(http.send("GET", path, Map.of(), "").body());
    }
  }

  void createKeyspace(String name, int replicas, String options) {
    boolean hasFewer = replicas < nodes.length;
    kv(
        "keyspaces create %s %s%s"
            .formatted(name, options, hasFewer ? " --replicas " + replicas : ""));
    replicasByKeyspace.put(name, replicas);
  }

  void kv(String command) {
    SickCluster.kvAt(port(0, 1), command);
  }

  /** Of clients (0), administrators (1) or peers (2). */
  int port(int node, int which) {
    return firstPort + 3 * node + which;
  }

  /** The nodes may be started again. */
  @Override
  public void close() throws IOException {
    for (int node = 0; node < nodes.length; node++) {
      stop(node);
    }
    crashes.clear();
  }
}
