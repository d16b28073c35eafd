package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;

/** A verb that asks the admin ports, and prints their answer as text or as JSON. */
abstract class AdminCommand {

  final CommandEnvironment commandEnvironment;

  @Mixin AdminTarget target;
  @Mixin Output output;

  AdminCommand(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  final void println(JsonNode json, String line) {
    print(json, () -> line + "\n");
  }

  /**
   * @param lines are computed only without {@code --json}, as they may need further requests
   */
  final void print(JsonNode json, Supplier<String> lines) {
    commandEnvironment.out().print(output.isJson() ? json + "\n" : lines.get());
  }

  /**
   * Prints one part of {@code /admin/cluster}.
   *
   * @param part its name in the JSON
   */
  final void printCluster(String part, BiFunction<ClusterInfo, NodeNames, String> table) {
    AdminClient client = target.client(commandEnvironment);
    AdminAnswer<ClusterInfo> answer = client.cluster();
    ClusterInfo cluster = answer.value();
    print(answer.json().path(part), () -> table.apply(cluster, NodeNames.of(client, cluster)));
  }
}
