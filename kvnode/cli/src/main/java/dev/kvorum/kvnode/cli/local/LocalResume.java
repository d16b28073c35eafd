package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local resume}. */
@Command(
    name = "resume",
    description = "Let a paused node go on (SIGCONT).",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local resume 2"})
final class LocalResume extends LocalCommand {

  @Mixin private NodeNumberOption node;

  LocalResume(DataOption data, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
  }

  @Override
  ExitCode run() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    NodeProcessState state = cluster.state(number);
    switch (state) {
      case NodeProcessState.Paused paused -> Signals.resume(paused.pid());
      case NodeProcessState.Running running ->
          throw new CommandFailedException(
              ExitCode.FAILED, "node " + number + " is not paused", "It is running.");
      case NodeProcessState.Died _, NodeProcessState.Stopped _ ->
          throw NodeNumberOption.wrongState(
              number, state, command("start " + number) + " starts it.");
    }
    return succeed("node " + number + " was resumed");
  }
}
