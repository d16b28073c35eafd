package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local start N}: brings a node back, as it was started before. */
@Command(
    name = "start",
    description = "Start a node that was stopped, was killed or has died.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local start 2"})
final class LocalStart extends LocalCommand {

  /**
   * A node cannot serve without a majority. A user who starts the nodes one by one should not wait
   * for that.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final NodeProgram program;

  @Mixin private NodeNumberOption node;

  LocalStart(DataOption data, NodeProgram program, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
    this.program = program;
  }

  @Override
  ExitCode run() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    switch (cluster.state(number)) {
      case NodeProcessState.Running running -> throw already(number, running, "");
      case NodeProcessState.Paused paused ->
          throw already(number, paused, command("resume " + number) + " lets it go on.");
      case NodeProcessState.Died died -> {}
      case NodeProcessState.Stopped stopped -> {}
    }
    PortCheck.nodeFree(cluster.local().ports(), number);
    // A disk that was wiped gets an id of its own now; the node finds that no record names it, and
    // joins as a new one.
    program.formatter().format(cluster.folder().node(number).directory());
    Process process =
        new NodeStarter(cluster, program.mainClass(), commandEnvironment).start(number);
    commandEnvironment.err().println("starting node " + number + ", pid " + process.pid());
    CrashReport crashReport = new CrashReport(cluster.folder(), commandEnvironment);
    return switch (new ReadinessWaiter(
            cluster, Map.of(number, process), crashReport, commandEnvironment)
        .await(TIMEOUT)) {
      case READY -> succeed("node " + number + " is up");
      case ALL_DIED -> ExitCode.FAILED;
      case TOO_LATE ->
          succeed(
              "node "
                  + number
                  + " runs, but is not ready yet; "
                  + command("status")
                  + " shows why");
    };
  }

  private static CommandFailedException already(int number, NodeProcessState state, String advice) {
    return new CommandFailedException(
        ExitCode.FAILED, "node " + number + " is " + state.description() + " already", advice);
  }
}
