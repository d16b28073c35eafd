package dev.kvorum.kvnode.warmup;

import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.overview.ReadyPeers;
import dev.kvorum.kvnode.log.DataFiles;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.node.Node;
import dev.kvorum.kvnode.node.WarmUpWindow;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import dev.kvorum.kvnode.system.ProcessLimits;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs a {@link ScratchCluster} while a node's {@link WarmUpWindow} is open, and closes that. */
public final class WarmUp {

  private static final System.Logger LOG = System.getLogger(WarmUp.class.getName());

  private static final Duration START_POLL = Duration.ofMillis(20);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  /** The scratch cluster is gone within this time, before clients come. */
  private static final Duration REMOVAL_TIME = Duration.ofSeconds(1);

  /** A process that stops waits this long for the scratch cluster. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /**
   * So many load the classes and run the first compiler. After fewer, as on a starved machine, the
   * node takes leaderships as late as a cold one.
   */
  private static final long WARM_REQUESTS_MIN = 512;

  private enum End {
    COMPILED("the compilers have little left to do"),
    TIME_IS_UP("its time is up"),
    NEEDED("too few other nodes are ready"),
    STOPPING("the node stops"),
    FAILED("the scratch cluster has failed"),
    NO_DISK_SPACE("the disk has too little space"),
    NO_HEAP("requests need the heap"),
    LOW_LIMITS("the process may have too few open files or threads");

    private final String reason;

    End(String reason) {
      this.reason = reason;
    }
  }

  private final NodeConfig config;
  private final Node node;
  private final ScratchNode.Factory factory;
  private final WarmUpWindow window;
  private final ReadyPeers peers;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final Thread thread;

  public WarmUp(NodeConfig config, Node node, ScratchNode.Factory factory) {
    this.config = config;
    this.node = node;
    this.factory = factory;
    window = node.warmUpWindow();
    peers = new ReadyPeers(node.cluster(), node.control().status().nodeId());
    thread = Thread.ofPlatform().daemon().name("kvorum-warm-up").unstarted(this::run);
  }

  /** Also for a node without a warm-up: it removes the files of one that was killed. */
  public void start() {
    thread.start();
  }

  /** Doesn't wait. */
  public void stop() {
    stopping.countDown();
  }

  /** Waits a few seconds at most until a stopped warm-up has removed its cluster. */
  public void awaitEnd() {
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      DataFiles.WARM_UP.delete(ScratchCluster.folder(config));
      if (awaitWindow()) {
        warmUpOrSkip();
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      window.cancel();
      LOG.log(Level.WARNING, "the warm-up has failed; the node serves without it", e);
    }
  }

  /** Waits until the node could serve; returns whether it warms up then. */
  private boolean awaitWindow() throws InterruptedException {
    while (window.state() == WarmUpWindow.State.OPEN && !isStoppedWithin(START_POLL)) {
      if (node.phase() == Phase.WARMING_UP) {
        return true;
      }
    }
    return false;
  }

  private void warmUpOrSkip() throws InterruptedException {
    HeapAccount heap = node.heap().account(HeapShare.REQUESTS);
    if (!peers.areEnough()) {
      skip(End.NEEDED);
    } else if (node.spareDiskBytes() < ScratchCluster.DISK_BYTES) {
      skip(End.NO_DISK_SPACE);
    } else if (ProcessLimits.OF_PROCESS.areLow()) {
      skip(End.LOW_LIMITS);
    } else if (!heap.tryReserve(ScratchCluster.HEAP_BYTES)) {
      skip(End.NO_HEAP);
    } else {
      try {
        warmUp();
      } finally {
        heap.release(ScratchCluster.HEAP_BYTES);
      }
    }
  }

  private void skip(End end) {
    window.cancel();
    LOG.log(Level.INFO, "node {0} skips the warm-up: {1}", config.name(), end.reason);
  }

  private void warmUp() throws InterruptedException {
    LOG.log(Level.INFO, "node {0} warms up before it reports ready", config.name());
    long began = System.nanoTime();
    var scratch = new ScratchCluster(config, engine(), factory);
    Thread running = scratch.start();
    End end;
    try {
      end = watch(scratch);
    } finally {
      scratch.stop();
    }
    if (end == End.COMPILED || end == End.TIME_IS_UP) {
      running.join(REMOVAL_TIME.toMillis());
    }
    if (scratch.load().answered() >= WARM_REQUESTS_MIN) {
      window.complete();
    } else {
      window.cancel();
    }
    report(end, scratch, Duration.ofNanos(System.nanoTime() - began));
    running.join();
    if (scratch.failure().isPresent()) {
      LOG.log(Level.WARNING, End.FAILED.reason, scratch.failure().get());
    }
  }

  private End watch(ScratchCluster scratch) throws InterruptedException {
    var progress = new CompilerProgress(sample(scratch));
    while (!isStoppedWithin(CHECK_INTERVAL)) {
      if (scratch.failure().isPresent()) {
        return End.FAILED;
      }
      if (window.left().compareTo(REMOVAL_TIME) < 0) {
        return End.TIME_IS_UP;
      }
      if (progress.hasEnded(sample(scratch))) {
        return End.COMPILED;
      }
      if (!peers.areEnough()) {
        return End.NEEDED;
      }
    }
    return End.STOPPING;
  }

  private CompilerProgress.Sample sample(ScratchCluster scratch) {
    return new CompilerProgress.Sample(
        System.nanoTime(), node.compileNanos(), scratch.load().answered());
  }

  private void report(End end, ScratchCluster scratch, Duration took) {
    LOG.log(
        Level.INFO,
        "node %s ends its warm-up after %d ms and %d requests: %s%s"
            .formatted(
                config.name(),
                took.toMillis(),
                scratch.load().answered(),
                end.reason,
                scratch.load().lastFailure().map(why -> "; one failed: " + why).orElse("")));
  }

  private EngineKind engine() {
    return node.cluster()
        .state()
        .flatMap(state -> state.keyspace(ClusterState.DEFAULT_KEYSPACE))
        .map(keyspace -> keyspace.engine())
        .orElse(EngineKind.ROCKSDB);
  }

  private boolean isStoppedWithin(Duration time) throws InterruptedException {
    return stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }
}
