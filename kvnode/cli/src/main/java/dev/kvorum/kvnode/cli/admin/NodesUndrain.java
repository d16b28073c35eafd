package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv nodes undrain}: cancels a drain. */
@Command(
    name = "undrain",
    description = "Cancel the drain of a node, so that it takes replicas again.",
    footerHeading = "%nExamples:%n",
    footer = {"  kv nodes undrain node2"})
final class NodesUndrain implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Mixin private NodeOption node;
  @Mixin private AdminTarget target;

  NodesUndrain(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    AdminClient client = target.client(commandEnvironment);
    NodeOption.ResolvedNode resolvedNode = node.resolve(client);
    client.send(AdminRoutes.UNDRAIN_NODE.of(resolvedNode.id()));
    commandEnvironment.out().println(resolvedNode.name() + " takes replicas again");
  }
}
