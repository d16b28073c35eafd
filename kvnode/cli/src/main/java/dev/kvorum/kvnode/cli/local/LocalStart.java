package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local start N}: brings a node back, as it was started before. */
@Command(
    name = "start",
    description = "Start a node that was stopped, was killed or has died.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local start 2"})
final class LocalStart implements Callable<Integer> {

  /**
   * A node cannot serve without a majority. A user who starts the nodes one by one should not wait
   * for that.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final DataOption data;
  private final NodeProgram program;
  private final CommandEnvironment commandEnvironment;

  @Mixin private NodeNumberOption node;
  @Mixin private HelpOption help;

  LocalStart(DataOption data, NodeProgram program, CommandEnvironment commandEnvironment) {
    this.data = data;
    this.program = program;
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return LocalFileErrors.guard(data.folder().data(), this::start);
  }

  private ExitCode start() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    switch (cluster.state(number)) {
      case NodeProcessState.Running running -> throw already(number, running, "");
      case NodeProcessState.Paused paused ->
          throw already(
              number,
              paused,
              PasteableCommands.local(commandEnvironment, "resume " + number, cluster.folder())
                  + " lets it go on.");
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
      case READY -> say("node " + number + " is up");
      case ALL_DIED -> ExitCode.FAILED;
      case TOO_LATE ->
          say(
              "node "
                  + number
                  + " runs, but is not ready yet; "
                  + PasteableCommands.local(commandEnvironment, "status", cluster.folder())
                  + " shows why");
    };
  }

  private ExitCode say(String what) {
    commandEnvironment.out().println(what);
    return ExitCode.OK;
  }

  private static CommandFailedException already(int number, NodeProcessState state, String advice) {
    return new CommandFailedException(
        ExitCode.FAILED, "node " + number + " is " + state.description() + " already", advice);
  }
}
