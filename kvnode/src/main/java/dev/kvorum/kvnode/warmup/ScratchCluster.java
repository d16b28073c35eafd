package dev.kvorum.kvnode.warmup;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DataFiles;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Three small nodes in this process, under load. They lead, follow and forward as real ones do. A
 * failure of theirs ends only them.
 */
public final class ScratchCluster {

  private static final int NODES = 3;

  /** Batches have lines for several shards. */
  private static final int SHARDS = 2;

  static final long HEAP_BYTES = NODES * ScratchSettings.HEAP_BYTES;

  /** More than the files take, and than scratch nodes want to be free. */
  static final long DISK_BYTES = 64 << 20;

  private static final int CONNECTIONS = 6;

  /** So one request is in flight on average, and the compilers and the real node get the rest. */
  private static final int REST_FACTOR = CONNECTIONS - 1;

  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  /** Threads inherit it from the one that starts them. */
  private static final ThreadLocal<ScratchCluster> OWNER = new InheritableThreadLocal<>();

  private final ScratchSettings settings;
  private final LoopbackCluster files;
  private final EngineKind engine;
  private final ScratchNode.Factory factory;
  private final SyntheticLoad load = new SyntheticLoad(REST_FACTOR);
  private final List<ScratchNode> nodes = new ArrayList<>();
  private volatile Optional<Throwable> failure = Optional.empty();
  private volatile boolean stopping;
  private volatile boolean removed;

  ScratchCluster(NodeConfig real, EngineKind engine, ScratchNode.Factory factory) {
    settings = new ScratchSettings(real);
    files = new LoopbackCluster(folder(real));
    this.engine = engine;
    this.factory = factory;
  }

  /** Whether the current thread works for a scratch cluster; the node's log leaves those out. */
  public static boolean ownsCurrentThread() {
    return owner().isPresent();
  }

  /** Returns a default handler that ends only the scratch cluster for a failure of its threads. */
  public static Thread.UncaughtExceptionHandler catchingOwnFailures(
      Thread.UncaughtExceptionHandler others) {
    return (thread, cause) ->
        owner()
            .ifPresentOrElse(
                cluster -> cluster.fail(thread, cause),
                () -> others.uncaughtException(thread, cause));
  }

  /** A thread that outlives its cluster is one that the process shares. */
  private static Optional<ScratchCluster> owner() {
    return Optional.ofNullable(OWNER.get()).filter(cluster -> !cluster.removed);
  }

  /** In the data directory: its lock protects it, and the next start finds what a kill has left. */
  static Path folder(NodeConfig real) {
    return real.data().resolve("warm-up");
  }

  /** Returns a thread that ends when the cluster has stopped or failed, and is removed. */
  Thread start() {
    return Thread.ofPlatform()
        .daemon()
        .name("kvorum-scratch")
        .uncaughtExceptionHandler(this::fail)
        .start(this::run);
  }

  /** Doesn't wait. */
  void stop() {
    stopping = true;
  }

  SyntheticLoad load() {
    return load;
  }

  Optional<Throwable> failure() {
    return failure;
  }

  private void run() {
    OWNER.set(this);
    try (Closeable _ = () -> DataFiles.WARM_UP.delete(files.folder());
        Closeable _ = this::closeNodes;
        load) {
      startNodes();
      while (!stopping && !nodes.stream().allMatch(ScratchCluster::isReady)) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      if (!stopping) {
        List<Endpoint> endpoints = settings.endpoints(nodes);
        load.start(endpoints, CONNECTIONS / endpoints.size());
      }
      while (!stopping) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    } catch (IOException e) {
      fail(Thread.currentThread(), e);
    } finally {
      removed = true;
    }
  }

  private void startNodes() throws IOException {
    List<Integer> ports = freePorts();
    files.format(ports, SHARDS, engine);
    for (int node = 0; node < NODES && !stopping; node++) {
      NodeConfig config = settings.config(files, node, ports.get(node));
      nodes.add(factory.start(config, ScratchSettings.resources(this::fail)));
    }
  }

  private static boolean isReady(ScratchNode node) {
    return node.control().status().phase() == Phase.READY;
  }

  private void closeNodes() {
    for (ScratchNode node : nodes) {
      try {
        node.close();
      } catch (IOException | RuntimeException e) { // the others have to be closed all the same
        fail(Thread.currentThread(), e);
      }
    }
    nodes.clear();
  }

  private synchronized void fail(Thread thread, Throwable cause) {
    if (failure.isEmpty()) {
      failure = Optional.of(new IllegalStateException(thread.getName() + " failed", cause));
    }
    stop();
  }

  private static List<Integer> freePorts() throws IOException {
    InetAddress host = InetAddress.ofLiteral(LoopbackCluster.HOST);
    try (var first = new ServerSocket(0, 1, host);
        var second = new ServerSocket(0, 1, host);
        var third = new ServerSocket(0, 1, host)) {
      return List.of(first.getLocalPort(), second.getLocalPort(), third.getLocalPort());
    }
  }
}
