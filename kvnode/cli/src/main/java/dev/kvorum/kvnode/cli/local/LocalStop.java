package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local stop}. */
@Command(
    name = "stop",
    description = "Stop all nodes, however they were started, and keep their data.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local stop", "  kv local stop --data /tmp/other"})
final class LocalStop implements Callable<Integer> {

  private final DataOption data;
  private final CommandEnvironment commandEnvironment;

  @Mixin private HelpOption help;

  LocalStop(DataOption data, CommandEnvironment commandEnvironment) {
    this.data = data;
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return LocalFileErrors.guard(data.folder().data(), this::stop);
  }

  private ExitCode stop() throws IOException {
    ClusterFolder clusterFolder = data.folder();
    // Each node's own folder says whether it runs, even if the cluster's files are damaged.
    int highest = clusterFolder.highestNode();
    int nodes = highest > 0 ? highest : LocalCluster.in(clusterFolder).nodes();
    int stopped = new NodeStopper(clusterFolder, commandEnvironment).stop(nodes);
    commandEnvironment
        .out()
        .println(
            stopped == 0
                ? "no node was running"
                : "stopped; the data stays in " + clusterFolder.data());
    return ExitCode.OK;
  }
}
