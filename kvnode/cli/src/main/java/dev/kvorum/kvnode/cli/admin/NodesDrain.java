package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.cli.shell.ShellQuoting;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.ShellWord;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv nodes drain}: empties a node. */
@Command(
    name = "drain",
    description = "Move all replicas of a node elsewhere, and wait until it has none.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv nodes drain node2",
      "  kv nodes drain 1 --no-wait            return at once; 'kv status' shows how it goes",
      "",
      "Where no other node can take a replica, it waits and says so; it goes on by itself when one",
      "joins. Ctrl-C ends the waiting, not the drain: 'kv nodes undrain' does."
    })
final class NodesDrain implements Runnable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final CommandEnvironment commandEnvironment;

  @Option(names = "--no-wait", description = "Return when the drain has begun.")
  private boolean noWait;

  @Mixin private NodeOption node;
  @Mixin private AdminTarget target;

  NodesDrain(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    AdminClient client = target.client(commandEnvironment);
    NodeOption.ResolvedNode resolvedNode = node.resolve(client);
    client.send(AdminRoutes.DRAIN_NODE.of(resolvedNode.id()));
    if (noWait) {
      commandEnvironment.out().println(resolvedNode.name() + " is being drained");
      return;
    }
    new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL)
        .until(poller -> onceEmpty(client, resolvedNode, poller));
    commandEnvironment
        .out()
        .println(
            resolvedNode.name()
                + " is empty: it may be stopped for good. To let it leave: "
                + ShellQuoting.kv(commandEnvironment)
                + " nodes remove "
                + ShellWord.quoted(resolvedNode.typed()));
  }

  private static Optional<ClusterInfo> onceEmpty(
      AdminClient client, NodeOption.ResolvedNode resolvedNode, ProgressPoller poller) {
    Optional<ClusterInfo> cluster = client.newest().map(AdminAnswer::value);
    if (cluster.isEmpty()) {
      poller.print("waiting: " + PrintableText.escaped(client.whyNoState().getMessage()) + "\n");
      return Optional.empty();
    }
    Optional<ClusterInfo.Node> now = cluster.get().node(resolvedNode.id());
    if (now.isEmpty() || now.get().replicas() == 0) {
      return cluster; // one that was removed was empty
    }
    poller.print(line(resolvedNode.name(), now.get(), cluster.get()));
    if (!now.get().isDraining()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          resolvedNode.name() + " is no longer being drained",
          "The drain was cancelled.");
    }
    return Optional.empty();
  }

  private static String line(String name, ClusterInfo.Node node, ClusterInfo cluster) {
    return "%s: %s replicas left, it leads %s%n%s"
        .formatted(name, node.replicas(), node.leaders(), ClusterTables.waiting(cluster.waiting()));
  }
}
