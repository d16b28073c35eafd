package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local kill}. */
@Command(
    name = "kill",
    description = "End a node with SIGKILL, as a crash would.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local kill 2                       kv local start 2 brings it back"})
final class LocalKill implements Callable<Integer> {

  private final DataOption data;
  private final CommandEnvironment commandEnvironment;

  @Mixin private NodeNumberOption node;
  @Mixin private HelpOption help;

  LocalKill(DataOption data, CommandEnvironment commandEnvironment) {
    this.data = data;
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return LocalFileErrors.guard(data.folder().data(), this::kill);
  }

  private ExitCode kill() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    NodeProcessState state = cluster.state(number);
    switch (state) {
      case NodeProcessState.Running running -> Signals.kill(running.pid());
      case NodeProcessState.Paused paused -> Signals.kill(paused.pid());
      case NodeProcessState.Died died -> throw NodeNumberOption.wrongState(number, died, "");
      case NodeProcessState.Stopped stopped ->
          throw NodeNumberOption.wrongState(number, stopped, "");
    }
    // Otherwise a start right after the kill finds the ports taken.
    if (cluster.folder().node(number).pidFile().awaitKilled().isPresent()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "node " + number + " was killed, and its process has not ended yet",
          PasteableCommands.local(commandEnvironment, "status", cluster.folder())
              + " shows when it has.");
    }
    commandEnvironment
        .out()
        .println(
            "node "
                + number
                + " was killed; start it again: "
                + PasteableCommands.local(commandEnvironment, "start " + number, cluster.folder()));
    return ExitCode.OK;
  }
}
