package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv leaders}: shows where leaders are, and why. */
@Command(
    name = "leaders",
    description = {
      "Show which nodes lead and why, and prefer zones for leaders.",
      "",
      "Leaders are spread evenly over the nodes that are near a majority: a write takes the"
          + " leader's round trip to it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv leaders",
      "  kv leaders prefer zone-a              keep leaders where the clients are"
    })
public final class Leaders implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  private Leaders(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Leaders(commandEnvironment))
        .addSubcommand(new LeadersPrefer(commandEnvironment));
  }

  @Override
  public Integer call() {
    AdminClient client = target.client(commandEnvironment);
    JsonNode cluster = client.cluster();
    commandEnvironment
        .out()
        .print(
            output.isJson() ? json(cluster) + "\n" : text(cluster, NodeNames.of(client, cluster)));
    return ExitCode.OK.number();
  }

  private static JsonNode json(JsonNode cluster) {
    return ((ObjectNode) cluster).retain("nodes", "leaderZones");
  }

  private static String text(JsonNode cluster, NodeNames names) {
    var table = new TextTable("NODE", "ZONE", "LEADS", "TO A MAJORITY");
    for (JsonNode node : cluster.path("nodes")) {
      long micros = node.path("majorityRoundTripMicros").asLong();
      table.row(
          names.of(node.path("id").asText()),
          ClusterTables.orDash(node.path("zone").asText()),
          node.path("leaders").asText(),
          micros == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", micros / 1000.0));
    }
    return table
        + "\n"
        + preference(cluster.path("leaderZones"))
        + "\n"
        + ClusterTables.leaderRemarks(cluster, names);
  }

  static String preference(JsonNode zones) {
    return zones.isEmpty()
        ? "no zone is preferred for leaders"
        : zones
            .valueStream()
            .map(JsonNode::asText)
            .collect(Collectors.joining(", ", "preferred for leaders: ", ""));
  }
}
