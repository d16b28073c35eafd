package dev.kvorum.kvnode.process;

import dev.kvorum.kvnode.config.ConfigException;
import dev.kvorum.kvnode.config.ConfigReader;
import dev.kvorum.kvnode.config.NodeConfig;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.log.DataDirectoryException;
import dev.kvorum.kvnode.log.WalDamagedException;
import dev.kvorum.kvnode.node.CarrierCount;
import dev.kvorum.kvnode.node.NodeThreads;
import dev.kvorum.kvnode.system.ListenPort;
import dev.kvorum.kvnode.system.ProcessLimits;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.warmup.ScratchCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A node as a process: starts it, waits for SIGTERM or its removal, and stops it so that no request
 * in flight is dropped.
 */
public final class NodeProcess {

  private static final System.Logger LOG = System.getLogger(NodeProcess.class.getName());
  private static final int REFUSED = 3;
  private static final int WRONG_USAGE = 2;
  private static final int COMPLAINT_CHARS_MAX = 4 << 10;

  private NodeProcess() {}

  /** Runs until the process is told to stop; returns its exit code. */
  public static int run(Map<String, String> flags) {
    try {
      return run(ConfigReader.read(flags, System.getenv()));
    } catch (ConfigException e) {
      complain(e.getMessage());
      return WRONG_USAGE;
    }
  }

  private static int run(NodeConfig config) {
    Logging.begin();
    Thread.setDefaultUncaughtExceptionHandler(
        ScratchCluster.catchingOwnFailures(NodeThreads::haltIfFatal));
    // Helidon's threads would keep the process alive after an exception on this one.
    Thread.currentThread().setUncaughtExceptionHandler(NodeThreads::halt);
    ProcessLimits.OF_PROCESS.warnings().forEach(low -> LOG.log(System.Logger.Level.WARNING, low));
    CarrierCount.limit(ProcessLimits.OF_PROCESS);
    try {
      JdkThreads.startAndWatch();
      serve(config);
      return 0;
    } catch (ListenPort.UnavailableException e) {
      complain(config.sources().of(e.setting()) + ": " + e.getMessage());
      return REFUSED;
    } catch (DataDirectoryException
        | WalDamagedException
        | EngineException
        | IllegalStateException
        | IOException
        | UncheckedIOException
        | OutOfMemoryError e) { // for lack of a thread; for a full heap the JVM exits by itself
      complain(StartFailures.describe(e, config.data()));
      LOG.log(System.Logger.Level.DEBUG, "the node can't start", e);
      return REFUSED;
    }
  }

  /** Escapes the message, as it may contain text from another node. */
  private static void complain(@Nullable String why) {
    System.err.println("kv serve: " + PrintableText.of(String.valueOf(why), COMPLAINT_CHARS_MAX));
  }

  /** An event that ends a running node. */
  private sealed interface EndEvent {

    record Stop() implements EndEvent {}

    record Removed(String because) implements EndEvent {}
  }

  private static void serve(NodeConfig config) throws IOException {
    var events = new LinkedBlockingQueue<EndEvent>();
    var ended = new CountDownLatch(1);
    NodeServer node = start(config, events);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> askToStop(events, ended), "kvorum-stop"));
    try {
      while (serve(node, config, events)) {
        node = start(config, events);
      }
    } finally {
      ended.countDown();
    }
  }

  private static NodeServer start(NodeConfig config, BlockingQueue<EndEvent> events)
      throws IOException {
    NodeServer node = NodeServer.start(config);
    var _ = node.removal().thenAccept(because -> events.add(new EndEvent.Removed(because)));
    return node;
  }

  /** Serves until an event ends the node; returns whether a new node is to replace it. */
  private static boolean serve(NodeServer node, NodeConfig config, BlockingQueue<EndEvent> events) {
    EndEvent endEvent = next(events);
    if (endEvent instanceof EndEvent.Removed(String because) && waitsForPodDeletion(config, node)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "node {0} waits for its pod to be deleted: {1}",
          config.name(),
          because);
      node.retire();
      endEvent = next(events);
    }
    stop(node);
    return switch (endEvent) {
      case EndEvent.Stop _ -> false;
      case EndEvent.Removed(String because) -> needsReplacement(config, node, because);
    };
  }

  /**
   * Whether a removed node keeps its process. In Kubernetes the container would be restarted, and
   * the node would join as a new one until its pod is deleted.
   */
  private static boolean waitsForPodDeletion(NodeConfig config, NodeServer node) {
    return config.kubernetes().isPresent() && node.wasMember();
  }

  /**
   * Whether a new node takes the place of a removed one. A node that was removed while it ran only
   * ends. One that had been removed before this start, or whose log is damaged, is wanted again,
   * and needs a new id.
   */
  private static boolean needsReplacement(NodeConfig config, NodeServer node, String because) {
    LOG.log(System.Logger.Level.WARNING, "node {0} ends: {1}", config.name(), because);
    return !node.wasMember();
  }

  private static void stop(NodeServer node) {
    try {
      node.stop();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.ERROR, "the node did not stop cleanly", e);
    }
  }

  /** The shutdown hook, for SIGTERM: the process ends when it returns. */
  private static void askToStop(BlockingQueue<EndEvent> events, CountDownLatch ended) {
    events.add(new EndEvent.Stop());
    try {
      ended.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static EndEvent next(BlockingQueue<EndEvent> events) {
    try {
      return events.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new EndEvent.Stop();
    }
  }
}
