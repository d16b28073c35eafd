package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RemovedNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv nodes remove}: removes a node for good. */
@Command(
    name = "remove",
    description = "Remove a node for good, when it is drained or dead, and empty.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv nodes remove node2",
      "  kv nodes remove 1 --lost              a dead node, by the ordinal in kv nodes list",
      "",
      "Its id never comes back: started again, it would join as a new node. With --lost a dead node",
      "is removed though it may have writes to leaderless keyspaces that nobody else has."
    })
final class NodesRemove implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Option(names = "--lost", description = "Give up what only this dead node has.")
  private boolean lost;

  @Mixin private NodeOption node;
  @Mixin private AdminTarget target;

  NodesRemove(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    AdminClient client = target.client(commandEnvironment);
    NodeOption.ResolvedNode resolvedNode = node.resolve(client);
    AdminRequest<RemovedNode> request = AdminRoutes.REMOVE_NODE.of(resolvedNode.id());
    client.send(lost ? request.withParameter("lost", true) : request);
    commandEnvironment.out().println(resolvedNode.name() + " has left the cluster");
  }
}
