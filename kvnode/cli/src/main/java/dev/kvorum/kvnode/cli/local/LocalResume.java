package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local resume}. */
@Command(
    name = "resume",
    description = "Let a paused node go on (SIGCONT).",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local resume 2"})
final class LocalResume implements Callable<Integer> {

  private final DataOption data;
  private final CommandEnvironment commandEnvironment;

  @Mixin private NodeNumberOption node;
  @Mixin private HelpOption help;

  LocalResume(DataOption data, CommandEnvironment commandEnvironment) {
    this.data = data;
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return LocalFileErrors.guard(data.folder().data(), this::resume);
  }

  private ExitCode resume() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    NodeProcessState state = cluster.state(number);
    switch (state) {
      case NodeProcessState.Paused paused -> Signals.resume(paused.pid());
      case NodeProcessState.Running running ->
          throw new CommandFailedException(
              ExitCode.FAILED, "node " + number + " is not paused", "It is running.");
      case NodeProcessState.Died died ->
          throw NodeNumberOption.wrongState(number, died, start(number, cluster));
      case NodeProcessState.Stopped stopped ->
          throw NodeNumberOption.wrongState(number, stopped, start(number, cluster));
    }
    commandEnvironment.out().println("node " + number + " was resumed");
    return ExitCode.OK;
  }

  private String start(int number, LocalCluster cluster) {
    return PasteableCommands.local(commandEnvironment, "start " + number, cluster.folder())
        + " starts it.";
  }
}
