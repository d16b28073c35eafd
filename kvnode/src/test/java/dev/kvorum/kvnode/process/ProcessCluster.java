package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.powerloss.PowerLoss;
import dev.kvorum.kvnode.powerloss.WatchedFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of separate processes on loopback, which can be killed, paused, resumed and restarted.
 */
public final class ProcessCluster implements AutoCloseable {

  /** Long enough for 252 splits while simulations run on the same machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final int ADMIN_TIMEOUT_MILLIS = 2_000;

  /** Longer than a node's own deadlines for admin requests. */
  private static final int ADMIN_COMMAND_MILLIS = 60_000;

  private final Path folder;
  private final Path clusterFile;
  private volatile int[][] ports;
  private volatile Process[] processes;

  /** The number of nodes that formed the cluster; further ones join. */
  private final int founders;

  private final List<String> extraFlags;

  /** Makes the command of a node from its arguments. */
  private final Function<List<String>, ProcessBuilder> program;

  private final Map<Integer, Integer> kills = new ConcurrentHashMap<>();
  private final Set<Integer> down = ConcurrentHashMap.newKeySet();

  /** By node; empty if the test doesn't cut the power. */
  private final List<WatchedFolder> watched;

  /** Forms a cluster and starts its nodes. */
  public ProcessCluster(Path folder, int nodes, String engine, List<String> extraFlags)
      throws IOException {
    this(folder, nodes, engine, extraFlags, List.of(), PackagedNode::command);
    startAll();
  }

  private ProcessCluster(
      Path folder,
      int nodes,
      String engine,
      List<String> extraFlags,
      List<WatchedFolder> watched,
      Function<List<String>, ProcessBuilder> program)
      throws IOException {
    this.program = program;
    this.folder = folder;
    this.extraFlags = extraFlags;
    this.watched = watched;
    ports = freePorts(nodes);
    processes = new Process[nodes];
    founders = nodes;
    clusterFile = Files.writeString(folder.resolve("cluster.json"), record(nodes, engine));
  }

  /** Starts a cluster on RocksDB, and waits until it serves at the newest feature level. */
  public static ProcessCluster ready(Path folder, int nodes) throws IOException {
    var cluster = new ProcessCluster(Files.createDirectories(folder), nodes, "rocksdb", List.of());
    try {
      cluster.awaitReady();
      cluster.awaitNewestLevel();
      return cluster;
    } catch (RuntimeException | AssertionError e) {
      cluster.close();
      throw e;
    }
  }

  /** A cluster of one node that runs another program; doesn't start it. */
  static ProcessCluster of(Function<List<String>, ProcessBuilder> program, Path folder)
      throws IOException {
    return of(program, folder, 1);
  }

  static ProcessCluster of(Function<List<String>, ProcessBuilder> program, Path folder, int nodes)
      throws IOException {
    return new ProcessCluster(folder, nodes, "rocksdb", List.of(), List.of(), program);
  }

  /** Forms a cluster whose power can be cut; doesn't start it. */
  static ProcessCluster powered(Path folder, int nodes, String engine, WatchedFolder.Syncs syncs)
      throws IOException, InterruptedException {
    var watched = new ArrayList<WatchedFolder>();
    var cluster =
        new ProcessCluster(folder, nodes, engine, List.of(), watched, PackagedNode::command);
    for (int node = 0; node < nodes; node++) {
      Path journal = folder.resolve("journal" + node);
      watched.add(WatchedFolder.begin(cluster.data(node), journal, syncs));
    }
    return cluster;
  }

  void startAll() throws IOException {
    for (int node = 0; node < size(); node++) {
      start(node);
    }
  }

  /** All nodes lose power at once, and their unsynced data with it. */
  PowerLoss.Losses losePower(PowerLoss.Extent extent, SplittableRandom random)
      throws IOException, InterruptedException {
    killAll();
    int sectors = 0;
    int names = 0;
    for (int node = 0; node < size(); node++) {
      PowerLoss.Losses losses = watched.get(node).losePower(extent, random);
      sectors += losses.sectors();
      names += losses.names();
    }
    return new PowerLoss.Losses(sectors, names);
  }

  /** Starts one more node, which joins through the founders. */
  int add() throws IOException {
    int node = processes.length;
    int[][] more = Arrays.copyOf(ports, node + 1);
    do {
      more[node] = freePorts(1)[0];
    } while (areTaken(more[node]));
    ports = more;
    start(node, Arrays.copyOf(processes, node + 1));
    return node;
  }

  /** Whether a node has these ports, which it may not have opened yet. */
  private boolean areTaken(int[] these) {
    return Arrays.stream(ports)
        .flatMapToInt(Arrays::stream)
        .anyMatch(port -> Arrays.stream(these).anyMatch(each -> each == port));
  }

  /** Starts all nodes on new ports, which they learn from {@code --join} only. */
  void startAllElsewhere() throws IOException {
    ports = freePorts(size());
    String all =
        IntStream.range(0, size())
            .mapToObj(node -> "127.0.0.1:" + peerPort(node))
            .collect(Collectors.joining(","));
    for (int node = 0; node < size(); node++) {
      start(node, processes, List.of("--join=" + all));
    }
  }

  int size() {
    return processes.length;
  }

  public int clientPort(int node) {
    return ports[node][0];
  }

  public int adminPort(int node) {
    return ports[node][1];
  }

  int peerPort(int node) {
    return ports[node][2];
  }

  void start(int node) throws IOException {
    start(node, processes);
  }

  /** Starts a founder that was removed, so that it joins as a new node. */
  void rejoin(int node) throws IOException {
    start(node, processes, List.of(join()));
  }

  private void start(int node, Process[] into) throws IOException {
    start(node, into, List.of(node < founders ? "--cluster-file=" + clusterFile : join()));
  }

  private String join() {
    return "--join="
        + IntStream.range(0, founders)
            .mapToObj(node -> "127.0.0.1:" + peerPort(node))
            .collect(Collectors.joining(","));
  }

  private void start(int node, Process[] into, List<String> moreFlags) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "serve",
                "--data=" + data(node),
                "--client-port=" + ports[node][0],
                "--admin-port=" + ports[node][1],
                "--peer-port=" + ports[node][2]));
    arguments.addAll(extraFlags);
    arguments.addAll(moreFlags);
    ProcessBuilder builder = program.apply(arguments);
    // Every other node runs as on a machine with more processors.
    builder.environment().put("KVORUM_REPLICA_THREADS", Integer.toString(1 + node % 2));
    if (!watched.isEmpty()) {
      builder.environment().putAll(watched.get(node).environment());
    }
    into[node] =
        builder
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(folder.resolve("node" + node + ".log").toFile()))
            .start();
    processes = into; // a volatile write, also of the same array, to publish its content
  }

  /** For a process that has ended. */
  int exitCode(int node) {
    return processes[node].exitValue();
  }

  long pid(int node) {
    return processes[node].pid();
  }

  boolean isRunning(int node) {
    return processes[node].isAlive();
  }

  /** kill -9. */
  public void kill(int node) throws InterruptedException {
    down.add(node);
    kills.merge(node, 1, Integer::sum);
    processes[node].destroyForcibly().waitFor();
  }

  /** How many times the node was killed. */
  int killCount(int node) {
    return kills.getOrDefault(node, 0);
  }

  /** Whether the node has become ready since it was last killed. */
  boolean isUp(int node) {
    return !down.contains(node);
  }

  /** Starts a node that was killed, and waits until it serves. */
  public void revive(int node) throws IOException {
    start(node);
    await("node " + node + " is ready", () -> isReady(node));
    down.remove(node);
  }

  /** Stops a node in order; it counts as down until {@link #revive}. */
  void takeDown(int node) throws InterruptedException {
    down.add(node);
    stop(node);
  }

  void killAll() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly();
    }
    for (Process process : processes) {
      process.waitFor();
    }
  }

  /** SIGTERM, and waits for the node to finish; returns its exit code. */
  int stop(int node) throws InterruptedException {
    processes[node].destroy();
    if (!processes[node].waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new OutOfTime("node " + node + " did not stop within " + TIMEOUT + "; see " + folder);
    }
    return processes[node].exitValue();
  }

  public void pause(int node) throws IOException, InterruptedException {
    signal(node, "STOP");
  }

  public void resume(int node) throws IOException, InterruptedException {
    signal(node, "CONT");
  }

  public JsonNode admin(int node, String method, String path) {
    return admin(node, method, path, "");
  }

  /**
   * Sends an admin request and returns the successful response. On a busy machine the node may
   * respond 503, nothing was done, and the request is retried; or 504, the outcome is unknown,
   * which fails with {@link OutOfTime}.
   */
  public JsonNode admin(int node, String method, String path, String body) {
    String request = method + " " + path;
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try (RawHttp http = new RawHttp(ports[node][1], ADMIN_COMMAND_MILLIS)) {
        var answer = http.send(method, path, Map.of(), body);
        if (answer.status() < 300) {
          return new ObjectMapper().readTree(answer.body());
        }
        if (answer.status() == 504 || System.nanoTime() > deadline) {
          throw new OutOfTime(request + ": " + answer);
        }
        assertEquals(503, answer.status(), () -> request + ": " + answer);
      } catch (SocketTimeoutException e) {
        throw new OutOfTime(request + ": " + e);
      } catch (IOException e) {
        throw new UncheckedIOException(request, e);
      }
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  /** A node's status; a missing node while it doesn't respond. */
  JsonNode status(int node) {
    try (RawHttp http = new RawHttp(ports[node][1], ADMIN_TIMEOUT_MILLIS)) {
      return new ObjectMapper().readTree(http.send("GET", "/admin/status", Map.of(), "").body());
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** A node's status, as soon as it responds. */
  JsonNode awaitStatus(int node) {
    var said = new AtomicReference<JsonNode>();
    await(
        "node " + node + " says how it is",
        () -> {
          said.set(status(node));
          return !said.get().isMissingNode();
        });
    return said.get();
  }

  /** The ordinal of a shard's leader, from the first node that knows it; -1 if none does. */
  public int leaderOf(String shard) {
    for (int node = 0; node < size(); node++) {
      JsonNode status = status(node);
      for (JsonNode each : status.path("shards")) {
        if (each.path("id").asText().equals(shard) && each.hasNonNull("leaderNode")) {
          return ordinalOf(status, each.path("leaderNode").asText());
        }
      }
    }
    return -1;
  }

  public void awaitReady() {
    for (int node = 0; node < size(); node++) {
      int each = node;
      await("node " + node + " is ready", () -> isReady(each));
    }
  }

  public void awaitNewestLevel() {
    await(
        "the newest feature level",
        () -> {
          JsonNode upgrade = admin(0, "GET", "/admin/upgrade");
          return upgrade.path("level").equals(upgrade.path("newestLevel"));
        });
  }

  boolean isReady(int node) {
    return answersReady(ports[node][1]);
  }

  public static void await(String what, BooleanSupplier holds) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new OutOfTime("waited " + TIMEOUT + " in vain: " + what);
      }
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }

  @Override
  public void close() {
    for (Process process : processes) {
      process.destroyForcibly();
    }
    for (Process process : processes) {
      process.onExit().join();
    }
  }

  private static boolean answersReady(int adminPort) {
    try (RawHttp http = new RawHttp(adminPort, ADMIN_TIMEOUT_MILLIS)) {
      return http.send("GET", "/health/ready", Map.of(), "").status() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private static int ordinalOf(JsonNode status, String id) {
    for (JsonNode node : status.path("nodes")) {
      if (node.path("id").asText().equals(id)) {
        return node.path("ordinal").asInt();
      }
    }
    return -1;
  }

  private void signal(int node, String name) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + name, Long.toString(processes[node].pid())).start().waitFor();
  }

  Path data(int node) {
    return folder.resolve("node" + node);
  }

  /** What a node of the cluster in this folder has printed. */
  static String log(Path folder, int node) {
    try {
      return Files.readString(folder.resolve("node" + node + ".log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String record(int nodes, String engine) throws IOException {
    List<String> members = new ArrayList<>();
    for (int node = 0; node < nodes; node++) {
      long id = DataDirectory.format(data(node));
      members.add(
          "{\"ordinal\":%d,\"id\":\"%s\",\"address\":\"127.0.0.1:%d\"}"
              .formatted(node, Long.toUnsignedString(id), ports[node][2]));
    }
    return "{\"format\":1,\"clusterId\":\"%s\",\"nodes\":[%s],\"shards\":4,\"replicationFactor\":%d,\"engine\":\"%s\"}"
        .formatted(UUID.randomUUID(), String.join(",", members), Math.min(3, nodes), engine);
  }

  private static int[][] freePorts(int nodes) {
    int first = FreePorts.first(3 * nodes);
    int[][] ports = new int[nodes][];
    for (int node = 0; node < nodes; node++) {
      int own = first + 3 * node;
      ports[node] = new int[] {own, own + 1, own + 2};
    }
    return ports;
  }
}
