package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv shards move}: moves a replica to another node. */
@Command(
    name = "move",
    description = "Move a shard's replica to another node, and print the receipt.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv shards move 3 --from node1 --to node4",
      "  kv shards move 3 --from 0 --to 3 --no-wait",
      "",
      "The balancer keeps replicas even: it may move another one back in exchange."
    })
final class ShardsMove extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "SHARD", description = "Its id, as 'kv shards list' shows it.")
  private String shard;

  @Option(
      names = "--from",
      paramLabel = "NODE",
      required = true,
      description = "Node that it leaves.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "NODE",
      required = true,
      description = "Node that it goes to.")
  private String to;

  @Mixin private WaitingCommand waitingCommand;

  ShardsMove(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    AdminClient client = target.client(commandEnvironment);
    ClusterInfo cluster = client.clusterInfo();
    NodeNames names = NodeNames.of(client, cluster);
    var ends = new AdminBodies.Move(names.id(from, cluster), names.id(to, cluster));
    JsonNode answer = client.send(AdminRoutes.MOVE_REPLICA.with(ends, shard)).json();
    return waitingCommand.follow(answer, names, client, output, commandEnvironment).number();
  }
}
