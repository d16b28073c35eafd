package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv nodes list}. */
@Command(
    name = "list",
    description = "Show the nodes, their states, and how many replicas they have.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv nodes list", "  kv nodes list --json | jq '.[].address'"})
final class NodesList implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private ClusterListing clusterListing;
  @Mixin private HelpOption help;

  NodesList(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return clusterListing.print("nodes", ClusterTables::nodes, commandEnvironment).number();
  }
}
