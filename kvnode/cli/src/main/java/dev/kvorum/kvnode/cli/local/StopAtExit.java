package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.io.IOException;

/**
 * Stops the nodes when this process is told to end, by Ctrl-C or by a closed terminal, as long as
 * it is open.
 *
 * <p>Nodes are started under the same lock that the stop takes. Otherwise Ctrl-C during a start
 * would stop the running nodes, and the main thread would start the next one, which nothing stops.
 */
final class StopAtExit implements AutoCloseable {

  private final LocalCluster cluster;
  private final CommandEnvironment commandEnvironment;
  private final Thread hook = new Thread(this::stop, "stop-nodes");

  /** Guarded by this. */
  private boolean stopping;

  StopAtExit(LocalCluster cluster, CommandEnvironment commandEnvironment) {
    this.cluster = cluster;
    this.commandEnvironment = commandEnvironment;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** A start of one node. */
  @FunctionalInterface
  interface Start {
    void run() throws IOException;
  }

  synchronized void unlessStopping(Start start) throws IOException {
    if (!stopping) {
      start.run();
    }
  }

  synchronized boolean isStopping() {
    return stopping;
  }

  private void stop() {
    synchronized (this) {
      stopping = true;
    }
    commandEnvironment.err().println("\nstopping the nodes ...");
    try {
      new NodeStopper(cluster.folder(), commandEnvironment).stop(cluster.nodes());
      commandEnvironment.err().println("stopped; the data stays in " + cluster.folder().data());
    } catch (IOException trouble) {
      commandEnvironment
          .err()
          .println(
              "kv local: "
                  + LocalFileErrors.failure(cluster.folder().data(), trouble).getMessage());
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      // The hook is running, or about to.
    }
  }
}
