package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.function.BiFunction;
import picocli.CommandLine.Mixin;

/** Prints one part of {@code /admin/cluster}, for the verbs that list nodes and shards. */
final class ClusterListing {

  @Mixin private AdminTarget target;
  @Mixin private Output output;

  /**
   * @param part its name in the JSON
   * @param table of the whole cluster
   */
  ExitCode print(
      String part,
      BiFunction<ClusterInfo, NodeNames, String> table,
      CommandEnvironment commandEnvironment) {
    AdminClient client = target.client(commandEnvironment);
    AdminAnswer<ClusterInfo> answer = client.cluster();
    ClusterInfo cluster = answer.value();
    commandEnvironment
        .out()
        .print(
            output.isJson()
                ? answer.json().path(part) + "\n"
                : table.apply(cluster, NodeNames.of(client, cluster)));
    return ExitCode.OK;
  }
}
