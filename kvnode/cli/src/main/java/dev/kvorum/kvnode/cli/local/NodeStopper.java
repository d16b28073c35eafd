package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stops nodes: sends SIGTERM, waits while they finish their requests, and kills those that take too
 * long.
 */
final class NodeStopper {

  /**
   * A node hands over its leaderships and answers the requests in flight. Both take about a second,
   * and it allows itself 17 at most.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ClusterFolder clusterFolder;
  private final CommandEnvironment commandEnvironment;

  NodeStopper(ClusterFolder clusterFolder, CommandEnvironment commandEnvironment) {
    this.clusterFolder = clusterFolder;
    this.commandEnvironment = commandEnvironment;
  }

  /**
   * @return how many were running
   */
  int stop(int nodes) throws IOException {
    List<Integer> asked = new ArrayList<>();
    for (int number = 1; number <= nodes; number++) {
      if (requestStop(number)) {
        asked.add(number);
      }
    }
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (int number : asked) {
      awaitEnd(number, deadline);
    }
    return asked.size();
  }

  private boolean requestStop(int number) throws IOException {
    PidFile pidFile = clusterFolder.node(number).pidFile();
    return switch (pidFile.state()) {
      case NodeProcessState.Running running -> {
        pidFile.markStopping();
        Signals.terminate(running.pid());
        yield true;
      }
      case NodeProcessState.Paused paused -> {
        pidFile.markStopping();
        // SIGTERM first: otherwise the node would serve for a moment after SIGCONT.
        Signals.terminate(paused.pid());
        Signals.resume(paused.pid());
        yield true;
      }
      case NodeProcessState.Died died -> {
        pidFile.delete();
        yield false;
      }
      case NodeProcessState.Stopped stopped -> false;
    };
  }

  private void awaitEnd(int number, long deadline) throws IOException {
    PidFile pidFile = clusterFolder.node(number).pidFile();
    Optional<Long> stubborn = pidFile.awaitEnd(deadline);
    if (stubborn.isPresent()) {
      Signals.kill(stubborn.get());
      if (pidFile.awaitKilled().isPresent()) {
        commandEnvironment
            .err()
            .println("node " + number + " was killed, and its process has not ended yet");
        return;
      }
    }
    pidFile.delete();
    commandEnvironment
        .err()
        .println(
            stubborn.isPresent()
                ? "node "
                    + number
                    + " did not stop within "
                    + TIMEOUT.toSeconds()
                    + " s and was killed"
                : "node " + number + " has stopped");
  }
}
