package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;

/** {@code kv nodes list}. */
@Command(
    name = "list",
    description = "Show the nodes, their states, and how many replicas they have.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv nodes list", "  kv nodes list --json | jq '.[].address'"})
final class NodesList extends AdminCommand implements Runnable {

  NodesList(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    printCluster("nodes", ClusterTables::nodes);
  }
}
