package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local kill}. */
@Command(
    name = "kill",
    description = "End a node with SIGKILL, as a crash would.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local kill 2                       kv local start 2 brings it back"})
final class LocalKill extends LocalCommand {

  @Mixin private NodeNumberOption node;

  LocalKill(DataOption data, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
  }

  @Override
  ExitCode run() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    NodeProcessState state = cluster.state(number);
    switch (state) {
      case NodeProcessState.Running running -> Signals.kill(running.pid());
      case NodeProcessState.Paused paused -> Signals.kill(paused.pid());
      case NodeProcessState.Died _, NodeProcessState.Stopped _ ->
          throw NodeNumberOption.wrongState(number, state, "");
    }
    // Otherwise a start right after the kill finds the ports taken.
    if (cluster.folder().node(number).pidFile().awaitKilled().isPresent()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "node " + number + " was killed, and its process has not ended yet",
          command("status") + " shows when it has.");
    }
    return succeed("node " + number + " was killed; start it again: " + command("start " + number));
  }
}
