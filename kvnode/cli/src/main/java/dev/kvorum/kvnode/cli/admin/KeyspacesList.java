package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.cli.status.StatusTables;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv keyspaces list}. */
@Command(
    name = "list",
    description = "Show the keyspaces, with those that were dropped and can still be restored.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces list",
      "  kv keyspaces list --json | jq -r '.[].name'",
      "",
      "SIZE is that of all replicas together, of which a quota is a limit."
    })
final class KeyspacesList implements Callable<Integer> {
  private final CommandEnvironment commandEnvironment;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  KeyspacesList(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    AdminClient client = target.newestClient(commandEnvironment);
    JsonNode keyspaces = client.get(Keyspaces.PATH).path("keyspaces");
    commandEnvironment.out().print(output.isJson() ? keyspaces + "\n" : table(keyspaces));
    return ExitCode.OK.number();
  }

  private static String table(JsonNode keyspaces) {
    var table =
        new TextTable(
            "NAME",
            "ID",
            "PHASE",
            "SHARDS",
            "REPLICAS",
            "ENGINE",
            "TTL",
            "HISTORY",
            "QUOTA",
            "SIZE",
            "MODE");
    for (JsonNode keyspace : keyspaces) {
      long quota = keyspace.path("quotaBytes").asLong();
      table.row(
          keyspace.path("name").asText(),
          keyspace.path("id").asText(),
          phase(keyspace),
          keyspace.path("shards").asText(),
          keyspace.path("replicationFactor").asText(),
          keyspace.path("engine").asText(),
          time(keyspace.path("defaultTtl")),
          time(keyspace.path("history")),
          quota == 0 ? "-" : StatusTables.bytes(quota),
          keyspace.has("bytes") ? StatusTables.bytes(keyspace.path("bytes").asLong()) : "-",
          keyspace.path("mode").asText("raft"));
    }
    return table.toString();
  }

  /** Nodes of an earlier version name no history. */
  private static String time(JsonNode value) {
    String text = value.asText("0s");
    return text.equals("0s") ? "-" : text;
  }

  private static String phase(JsonNode keyspace) {
    String phase = keyspace.path("phase").asText();
    return switch (phase) {
      case "dropped" -> "dropped, deleted in " + keyspace.path("deletedInHours").asText() + " h";
      case "active" -> keyspace.path("full").asBoolean() ? "full" : phase;
      default -> phase;
    };
  }
}
