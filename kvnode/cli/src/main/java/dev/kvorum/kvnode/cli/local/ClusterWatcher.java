package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Watches running nodes and prints changes: nodes that died, were paused or came back, and new
 * leaders. It reads pid files instead of watching its children, so it also sees nodes that another
 * command has started again.
 */
final class ClusterWatcher {

  /** Without /proc each poll starts ps for each node. */
  private static final int POLLS_PER_SECOND = ProcessInfo.hasProc() ? 10 : 1;

  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos() / POLLS_PER_SECOND;

  private final LocalCluster cluster;
  private final Map<Integer, Process> children;
  private final CrashReport crashReport;
  private final CommandEnvironment commandEnvironment;
  private final LeaderChanges leaderChanges;
  private final Map<Integer, NodeProcessState> known = new HashMap<>();

  /**
   * @param children processes that this process started, by node; only their exit codes can be
   *     known
   */
  ClusterWatcher(
      LocalCluster cluster,
      Map<Integer, Process> children,
      CrashReport crashReport,
      CommandEnvironment commandEnvironment) {
    this.cluster = cluster;
    this.children = children;
    this.crashReport = crashReport;
    this.commandEnvironment = commandEnvironment;
    this.leaderChanges = new LeaderChanges(cluster, commandEnvironment);
  }

  /** Runs until no node is left, or until {@code stop}; after that nothing is printed. */
  ExitCode run(StopAtExit stop) throws IOException {
    poll();
    for (int poll = 1; !stop.isStopping() && anyLeft(); poll++) {
      LockSupport.parkNanos(POLL_NANOS);
      if (!stop.isStopping()) {
        poll();
      }
      if (poll % POLLS_PER_SECOND == 0 && !stop.isStopping()) {
        leaderChanges.poll();
      }
    }
    return end();
  }

  private void poll() throws IOException {
    for (int number = 1; number <= cluster.nodes(); number++) {
      NodeProcessState now = cluster.state(number);
      NodeProcessState before = known.put(number, now);
      if (!now.equals(before)) {
        reportChange(number, before == null ? now : before, now);
      }
    }
  }

  private void reportChange(int number, NodeProcessState before, NodeProcessState now) {
    switch (now) {
      case NodeProcessState.Died died ->
          crashReport.print(number, died.pid(), exitCode(number, died.pid()));
      case NodeProcessState.Stopped stopped -> {
        if (!before.equals(now)) { // otherwise it was just added, and is starting
          say(number, "was stopped");
        }
      }
      case NodeProcessState.Paused paused -> say(number, "is paused");
      case NodeProcessState.Running running -> {
        switch (before) {
          case NodeProcessState.Paused paused -> say(number, "was resumed");
          case NodeProcessState.Died died -> say(number, "runs again, pid " + running.pid());
          case NodeProcessState.Stopped stopped -> say(number, "runs, pid " + running.pid());
          case NodeProcessState.Running first -> {
            // Another pid: it died and came back between two polls.
            if (first.pid() != running.pid()) {
              say(number, "runs again, pid " + running.pid());
            }
          }
        }
      }
    }
  }

  private Optional<Integer> exitCode(int number, long pid) {
    return Optional.ofNullable(children.get(number))
        .filter(process -> process.pid() == pid)
        .flatMap(ClusterWatcher::exitCode);
  }

  /** The system shows that a child has ended a moment before the JDK has fetched its exit code. */
  private static Optional<Integer> exitCode(Process ended) {
    try {
      return ended.waitFor(1, TimeUnit.SECONDS) ? Optional.of(ended.exitValue()) : Optional.empty();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private boolean anyLeft() {
    return known.values().stream()
        .anyMatch(
            state ->
                state instanceof NodeProcessState.Running
                    || state instanceof NodeProcessState.Paused);
  }

  private ExitCode end() {
    boolean died = known.values().stream().anyMatch(NodeProcessState.Died.class::isInstance);
    return died ? ExitCode.FAILED : ExitCode.OK;
  }

  private void say(int number, String what) {
    commandEnvironment.err().println("node " + number + " " + what);
  }
}
