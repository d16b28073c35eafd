package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv nodes}: lists, drains and removes nodes. */
@Command(
    name = "nodes",
    description = "Show the nodes of a cluster, drain them, and remove them.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv nodes list",
      "  kv nodes drain node2                  move its replicas elsewhere, and wait for that",
      "  kv nodes undrain node2                let it take replicas again",
      "  kv nodes remove node2                 remove it for good, once it is empty",
      "",
      "A node is named by its name, its ordinal or its id, as 'kv nodes list' shows them."
    })
public final class Nodes extends VerbGroup {

  private Nodes() {}

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Nodes())
        .addSubcommand(new NodesList(commandEnvironment))
        .addSubcommand(new NodesDrain(commandEnvironment))
        .addSubcommand(new NodesUndrain(commandEnvironment))
        .addSubcommand(new NodesRemove(commandEnvironment));
  }
}
