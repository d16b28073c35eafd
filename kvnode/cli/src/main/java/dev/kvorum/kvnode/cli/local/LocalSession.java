package dev.kvorum.kvnode.cli.local;

import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.ClusterView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * One run of {@code kv local}: starts the nodes, waits until they are ready, and watches them until
 * they are stopped.
 */
final class LocalSession {

  private static final long MEGA_BYTES = 1_000_000;

  private final LocalCluster cluster;
  private final NodeProgram program;
  private final CommandEnvironment commandEnvironment;
  private final CrashReport crashReport;
  private final Map<Integer, Process> children = new TreeMap<>();

  LocalSession(LocalCluster cluster, NodeProgram program, CommandEnvironment commandEnvironment) {
    this.cluster = cluster;
    this.program = program;
    this.commandEnvironment = commandEnvironment;
    this.crashReport = new CrashReport(cluster.folder(), commandEnvironment);
  }

  /** Returns when the nodes are ready; they keep running. */
  ExitCode detached(Duration timeout) throws IOException {
    try (StopAtExit stop = new StopAtExit(cluster, commandEnvironment)) {
      ReadinessWaiter.End end = start(stop, timeout);
      if (end == ReadinessWaiter.End.READY) {
        say(
            "\nThe nodes run in the background; "
                + PasteableCommands.local(commandEnvironment, "stop", cluster.folder())
                + " stops them.");
      }
      return end == ReadinessWaiter.End.READY ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  /** Returns when no node is left; Ctrl-C stops them all. */
  ExitCode attached(Duration timeout) throws IOException {
    try (StopAtExit stop = new StopAtExit(cluster, commandEnvironment)) {
      if (start(stop, timeout) == ReadinessWaiter.End.READY) {
        say("\nCtrl-C stops the nodes and keeps their data.");
      }
      ExitCode code =
          new ClusterWatcher(cluster, children, crashReport, commandEnvironment).run(stop);
      if (!stop.isStopping()) {
        commandEnvironment.err().println("no node is left");
      }
      return code;
    }
  }

  private ReadinessWaiter.End start(StopAtExit stop, Duration timeout) throws IOException {
    long begin = System.nanoTime();
    commandEnvironment
        .err()
        .println("starting " + cluster.nodes() + " nodes, data in " + cluster.folder().data());
    NodeStarter starts = new NodeStarter(cluster, program.mainClass(), commandEnvironment);
    for (int number = 1; number <= cluster.nodes(); number++) {
      int one = number;
      stop.unlessStopping(() -> children.put(one, starts.start(one)));
    }
    var readinessWaiter = new ReadinessWaiter(cluster, children, crashReport, commandEnvironment);
    ReadinessWaiter.End end = readinessWaiter.await(timeout);
    switch (end) {
      case READY -> printReady(readinessWaiter.answers(), (System.nanoTime() - begin) / 1e9);
      case ALL_DIED -> commandEnvironment.err().println("no node could be started");
      case TOO_LATE ->
          commandEnvironment
              .err()
              .println(
                  "not ready after "
                      + timeout.toSeconds()
                      + " s; the nodes keep running. Their logs are "
                      + cluster.folder().data()
                      + "/nodeN/log/node.log");
    }
    return end;
  }

  private void printReady(List<AdminResponse> answers, double seconds) {
    long ready = ClusterView.of(answers).readyNodes();
    String count = ready == cluster.nodes() ? "" + ready : ready + " of " + cluster.nodes();
    say(String.format(Locale.ROOT, "%s nodes ready in %.1f s%n", count, seconds));
    commandEnvironment.out().print(new ClusterSummary(cluster, answers, commandEnvironment).text());
    commandEnvironment.out().flush();
    ClusterView.of(answers).statuses().stream()
        .filter(status -> !status.storage().writable())
        .forEach(this::tellShortOfSpace);
  }

  /** Such a node is ready nevertheless: it serves reads, and deletes, which make room. */
  private void tellShortOfSpace(StatusInfo node) {
    commandEnvironment
        .err()
        .println(
            node.name()
                + " REFUSES WRITES until its disk has more room; "
                + node.storage().freeBytes() / MEGA_BYTES
                + " MB are free");
  }

  private void say(String what) {
    commandEnvironment.out().println(what);
    commandEnvironment.out().flush();
  }
}
