package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code kv local stop}. */
@Command(
    name = "stop",
    description = "Stop all nodes, however they were started, and keep their data.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv local stop", "  kv local stop --data /tmp/other"})
final class LocalStop extends LocalCommand {

  LocalStop(DataOption data, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
  }

  @Override
  ExitCode run() throws IOException {
    ClusterFolder clusterFolder = data.folder();
    // Each node's own folder says whether it runs, even if the cluster's files are damaged.
    int highest = clusterFolder.highestNode();
    int nodes = highest > 0 ? highest : LocalCluster.in(clusterFolder).nodes();
    int stopped = new NodeStopper(clusterFolder, commandEnvironment).stop(nodes);
    return succeed(
        stopped == 0
            ? "no node was running"
            : "stopped; the data stays in " + clusterFolder.data());
  }
}
