package dev.kvorum.kvnode;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.cli.Kv;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.node.CarrierCount;
import dev.kvorum.kvnode.process.Logging;
import dev.kvorum.kvnode.process.NodeServer;
import dev.kvorum.kvnode.process.ShutdownLogs;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import dev.kvorum.kvnode.warmup.LoopbackCluster;
import dev.kvorum.kvnode.warmup.SyntheticLoad;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The training run for the JVM's AOT cache, at build time. It does what nodes and clients do in
 * their first seconds: four nodes in this process with {@code rocksdb} and one with {@code memory},
 * under the load of a warm-up, with moving replicas and a restart. The JVM stores loaded and linked
 * classes and profiles of hot methods in a cache for later starts (JEP 483, 514, 515).
 *
 * <p>The other engines are left out: each start loads everything in the cache, and theirs would be
 * a thousand classes of a library that few nodes use.
 *
 * <pre>{@code
 * java -XX:AOTCacheOutput=target/kvnode.aot @target/jvm.options -Djava.library.path=target/lib \
 *     -cp target/kvnode.jar dev.kvorum.kvnode.StartupTraining SCRATCH
 * }</pre>
 *
 * <p>The class path, the options and the Java runtime must equal those of later starts; otherwise
 * the JVM ignores the cache, and the start is only slower.
 */
public final class StartupTraining {

  private static final System.Logger LOG = System.getLogger(StartupTraining.class.getName());
  private static final int FAILED = 3;
  private static final int SHARDS = 4;
  private static final int CONNECTIONS_EACH = 4;

  /** Later starts compile early only what the second compiler has reached here, so it needs CPU. */
  private static final int REST_FACTOR = 3;

  private static final Duration STEADY_LOAD = Duration.ofSeconds(8);

  /** Long enough to load its classes. */
  private static final String WARM_UP = "2s";

  /** For one step, on a machine that is busy with other builds or emulates another processor. */
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);

  /** For the whole run, which normally takes half a minute. */
  private static final Duration RUN_TIMEOUT = Duration.ofHours(1);

  private static final Duration POLL = Duration.ofMillis(20);

  private static final List<EngineKind> ENGINES = List.of(EngineKind.MEMORY, EngineKind.ROCKSDB);

  private static final int PORTS_FIRST = 10_000;
  private static final int PORTS_END = 12_000;

  private int nextPort = ThreadLocalRandom.current().nextInt(PORTS_FIRST, PORTS_END - 1_000);
  private final LoopbackCluster files;
  private final EngineKind engine;
  private final int size;
  private final List<NodeServer> nodes = new ArrayList<>();
  private final List<List<Integer>> ports = new ArrayList<>();

  private StartupTraining(Path folder, EngineKind engine) {
    files = new LoopbackCluster(folder);
    this.engine = engine;
    size = engine == EngineKind.ROCKSDB ? 4 : 1;
  }

  /**
   * @param args a scratch directory, which the caller removes
   */
  public static void main(String[] args) {
    System.setProperty("java.util.logging.manager", ShutdownLogs.class.getName());
    CarrierCount.set();
    Logging.begin();
    Thread.ofPlatform().daemon().name("limit").start(StartupTraining::haltAtTimeout);
    try {
      for (EngineKind engine : ENGINES) {
        new StartupTraining(Path.of(args[0], engine.name().toLowerCase(Locale.ROOT)), engine).run();
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "the training run failed", e);
      // Halts, to write no cache of an incomplete run and not to wait for its nodes.
      Runtime.getRuntime().halt(FAILED);
    }
    System.exit(0); // as the real programs end
  }

  /** Ends the process if the run takes too long, as a client command may wait forever. */
  private static void haltAtTimeout() {
    pause(RUN_TIMEOUT);
    LOG.log(System.Logger.Level.ERROR, "the training run has not ended within {0}", RUN_TIMEOUT);
    Runtime.getRuntime().halt(FAILED);
  }

  /**
   * The load runs through all changes. Otherwise nodes discard code compiled without such a change
   * just when they first elect a leader or send a snapshot.
   */
  private void run() throws IOException {
    for (int node = 0; node < size; node++) {
      ports.add(List.of(freePort(), freePort(), freePort()));
    }
    files.format(ports.stream().map(List::getLast).toList(), SHARDS, engine);
    for (int node = 0; node < size; node++) {
      nodes.add(start(node));
    }
    awaitReady();
    try (var load = new SyntheticLoad(REST_FACTOR)) {
      load.start(Endpoint.parseList(urls(0)), CONNECTIONS_EACH);
      runClientCommands();
      if (size > 1) {
        drainAndUndrainOne();
      }
      restartOne();
      // The single node adds only its engine and a few paths to what the cluster runs.
      pause(size > 1 ? STEADY_LOAD : Duration.ZERO);
      LOG.log(System.Logger.Level.INFO, "the nodes have served {0} requests", load.answered());
    }
    client("get", "greeting");
    for (NodeServer node : nodes) {
      node.stop();
    }
  }

  private void runClientCommands() {
    client("put", "greeting", "hello");
    client("get", "greeting");
    client("get", "greeting", "--consistency=stale");
    client("scan", "--prefix=g");
    client("status");
    // Failed requests on a busy machine don't harm the training.
    kv("bench", "mixed", "--duration=1s", "--connections=16", "--keys=100");
    client("shards", "set", Integer.toString(2 * SHARDS)); // requests wait for a first split
    client("put", "parting", "bye");
    client("delete", "parting");
  }

  /** Moves the replicas of one node to the others, and back. */
  private void drainAndUndrainOne() {
    String last = Integer.toString(size - 1);
    client("nodes", "drain", last);
    client("nodes", "undrain", last);
  }

  private void restartOne() throws IOException {
    nodes.get(0).stop();
    nodes.set(0, start(0));
    awaitReady();
  }

  private static void pause(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() - end < 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  private void client(String... words) {
    long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
    while (kv(words) != 0) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("failed until the timeout: kv " + String.join(" ", words));
      }
    }
  }

  private int kv(String... words) {
    var commandEnvironment =
        new CommandEnvironment(
            InputStream.nullInputStream(),
            new PrintStream(OutputStream.nullOutputStream()),
            System.err,
            Map.of("KVORUM_ENDPOINTS", urls(0), "KVORUM_ADMIN", urls(1)));
    return Kv.run(words, commandEnvironment, Main.program());
  }

  private String urls(int port) {
    return String.join(
        ",", ports.stream().map(row -> "http://127.0.0.1:" + row.get(port)).toList());
  }

  private NodeServer start(int node) throws IOException {
    List<Integer> own = ports.get(node);
    Map<String, String> flags =
        Map.of(
            "data", files.data(node).toString(),
            "cluster-file", files.clusterFile().toString(),
            "warm-up", WARM_UP,
            "slow-request", "24h", // on a busy machine the profiles would be of traced requests
            "client-port", own.get(0).toString(),
            "admin-port", own.get(1).toString(),
            "peer-port", own.get(2).toString());
    return NodeServer.start(ConfigReader.read(flags, Map.of()));
  }

  private void awaitReady() {
    long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
    while (nodes.stream().anyMatch(node -> node.control().status().phase() != Phase.READY)) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the nodes did not become ready within " + STEP_TIMEOUT);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** From below the ports of outgoing connections: otherwise one of those may take it meanwhile. */
  private int freePort() throws IOException {
    while (true) {
      try (var socket = new ServerSocket(nextPort++)) {
        return socket.getLocalPort();
      } catch (BindException taken) {
        if (nextPort >= PORTS_END) {
          throw taken;
        }
      }
    }
  }
}
