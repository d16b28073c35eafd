package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.KeyspaceList;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.text.SizeText;
import java.util.List;
import picocli.CommandLine.Command;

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
final class KeyspacesList extends AdminCommand implements Runnable {

  KeyspacesList(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    AdminClient client = target.newestClient(commandEnvironment);
    AdminAnswer<KeyspaceList> answer = client.send(AdminRoutes.KEYSPACES.of());
    print(answer.json().path("keyspaces"), () -> table(answer.value().keyspaces()));
  }

  private static String table(List<KeyspaceInfo> keyspaces) {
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
    for (KeyspaceInfo keyspace : keyspaces) {
      long quota = keyspace.quotaBytes();
      table.row(
          keyspace.name(),
          keyspace.id(),
          phase(keyspace),
          String.valueOf(keyspace.shards()),
          replicas(keyspace),
          keyspace.engine(),
          time(keyspace.defaultTtl()),
          history(keyspace),
          quota == 0 ? "-" : SizeText.rounded(quota),
          keyspace.bytes().map(SizeText::rounded).orElse("-"),
          keyspace.mode().orElse("raft"));
    }
    List<String> logged =
        keyspaces.stream().filter(KeyspaceInfo::logWrites).map(KeyspaceInfo::name).toList();
    return table
        + (logged.isEmpty() ? "" : "\nwrites are logged in " + String.join(", ", logged) + "\n");
  }

  private static String replicas(KeyspaceInfo keyspace) {
    return keyspace.replicationPending() == 0
        ? String.valueOf(keyspace.replicationFactor())
        : "%d (%d pending)".formatted(keyspace.replicationFactor(), keyspace.replicationPending());
  }

  private static String history(KeyspaceInfo keyspace) {
    return keyspace.history().equals("0s") || keyspace.historyKeeps().equals("keys")
        ? time(keyspace.history())
        : keyspace.history() + "," + keyspace.historyKeeps();
  }

  private static String time(String text) {
    return text.equals("0s") ? "-" : text;
  }

  private static String phase(KeyspaceInfo keyspace) {
    String phase = keyspace.phase();
    return switch (phase) {
      case "dropped" -> "dropped, deleted in " + keyspace.deletedInHours().orElse(0L) + " h";
      case "active" ->
          keyspace.readOnly() ? "read-only" : keyspace.full().orElse(false) ? "full" : phase;
      default -> phase;
    };
  }
}
