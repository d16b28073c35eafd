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

/** {@code kv shards replace}: rebuilds a replica on its node. */
@Command(
    name = "replace",
    description = "Rebuild a shard's replica on its node, from a copy of the leader's.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv shards replace 3 --node node2",
      "",
      "The shard has one copy less until that is done: keep its other nodes running."
    })
final class ShardsReplace extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "SHARD", description = "Its id, as 'kv shards list' shows it.")
  private long shard;

  @Option(
      names = "--node",
      paramLabel = "NODE",
      required = true,
      description = "Node whose replica is replaced.")
  private String node;

  @Mixin private WaitingCommand waitingCommand;

  ShardsReplace(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    AdminClient client = target.client(commandEnvironment);
    ClusterInfo cluster = client.clusterInfo();
    NodeNames names = NodeNames.of(client, cluster);
    var body = new AdminBodies.OnNode(names.id(node, cluster));
    JsonNode answer =
        client.send(AdminRoutes.REPLACE_REPLICA.with(body, Long.toString(shard))).json();
    commandEnvironment
        .err()
        .printf(
            "shard %d has one copy less until the replica is rebuilt: keep its other nodes running%n",
            shard);
    return waitingCommand.follow(answer, names, client, output, commandEnvironment).number();
  }
}
