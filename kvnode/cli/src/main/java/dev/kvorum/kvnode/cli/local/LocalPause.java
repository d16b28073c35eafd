package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local pause}. */
@Command(
    name = "pause",
    description = "Suspend a node (SIGSTOP), as a long pause or a frozen host would.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local pause 2                      kv local resume 2 lets it go on"})
final class LocalPause implements Callable<Integer> {

  private final DataOption data;
  private final CommandEnvironment commandEnvironment;

  @Mixin private NodeNumberOption node;
  @Mixin private HelpOption help;

  LocalPause(DataOption data, CommandEnvironment commandEnvironment) {
    this.data = data;
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return LocalFileErrors.guard(data.folder().data(), this::pause);
  }

  private ExitCode pause() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = node.resolve(cluster);
    NodeProcessState state = cluster.state(number);
    switch (state) {
      case NodeProcessState.Running running -> Signals.pause(running.pid());
      case NodeProcessState.Paused paused ->
          throw NodeNumberOption.wrongState(
              number, paused, words("resume " + number, cluster) + " lets it go on.");
      case NodeProcessState.Died died ->
          throw NodeNumberOption.wrongState(
              number, died, words("start " + number, cluster) + " starts it.");
      case NodeProcessState.Stopped stopped ->
          throw NodeNumberOption.wrongState(
              number, stopped, words("start " + number, cluster) + " starts it.");
    }
    commandEnvironment
        .out()
        .println(
            "node " + number + " is paused; let it go on: " + words("resume " + number, cluster));
    return ExitCode.OK;
  }

  private String words(String verb, LocalCluster cluster) {
    return PasteableCommands.local(commandEnvironment, verb, cluster.folder());
  }
}
