package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.TextTable;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;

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
public final class Leaders extends AdminCommand implements Runnable {

  private Leaders(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Leaders(commandEnvironment))
        .addSubcommand(new LeadersPrefer(commandEnvironment));
  }

  @Override
  public void run() {
    AdminClient client = target.client(commandEnvironment);
    AdminAnswer<ClusterInfo> answer = client.cluster();
    ClusterInfo cluster = answer.value();
    print(json(answer.json()), () -> text(cluster, NodeNames.of(client, cluster)));
  }

  private static JsonNode json(JsonNode cluster) {
    return ((ObjectNode) cluster).retain("nodes", "leaderZones");
  }

  private static String text(ClusterInfo cluster, NodeNames names) {
    var table = new TextTable("NODE", "ZONE", "LEADS", "TO A MAJORITY");
    for (ClusterInfo.Node node : cluster.nodes()) {
      long micros = node.majorityRoundTripMicros().orElse(0L);
      table.row(
          names.of(node.id()),
          ClusterTables.orDash(node.zone()),
          String.valueOf(node.leaders()),
          micros == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", micros / 1000.0));
    }
    return table
        + "\n"
        + preference(cluster.leaderZones())
        + "\n"
        + ClusterTables.leaderRemarks(cluster, names);
  }

  static String preference(List<String> zones) {
    return zones.isEmpty()
        ? "no zone is preferred for leaders"
        : "preferred for leaders: " + String.join(", ", zones);
  }
}
