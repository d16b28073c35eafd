package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local pause}. */
@Command(
    name = "pause",
    description = "Suspend a node (SIGSTOP), as a long pause or a frozen host would.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local pause 2                      kv local resume 2 lets it go on"})
final class LocalPause extends LocalCommand {

  @Mixin private NodeNumberOption node;

  LocalPause(DataOption data, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
  }

  @Override
  ExitCode run() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    NodeProcessState state = cluster.state(number);
    switch (state) {
      case NodeProcessState.Running running -> Signals.pause(running.pid());
      case NodeProcessState.Paused paused ->
          throw NodeNumberOption.wrongState(
              number, paused, command("resume " + number) + " lets it go on.");
      case NodeProcessState.Died _, NodeProcessState.Stopped _ ->
          throw NodeNumberOption.wrongState(
              number, state, command("start " + number) + " starts it.");
    }
    return succeed("node " + number + " is paused; let it go on: " + command("resume " + number));
  }
}
