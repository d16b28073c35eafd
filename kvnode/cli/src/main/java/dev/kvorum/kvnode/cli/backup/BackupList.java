package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.cli.status.StatusTables;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv backup list}. */
@Command(
    name = "list",
    description = "Show the backups, the oldest first.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup list --in /backups",
      "  kv backup list --in s3://backups/demo --json | jq -r '.[-1].id'",
      "",
      "It needs no cluster. Without their key it shows only id and state of encrypted backups."
    })
final class BackupList implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private BackupLocation.In location;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  BackupList(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    return location.use(commandEnvironment, this::list);
  }

  private void list(BackupRepository repository) throws IOException {
    ArrayNode all = Manifest.JSON.createArrayNode();
    var table = new TextTable("ID", "CLUSTER", "STATE", "ROWS", "SIZE", "KEYSPACES", "LEFT OUT");
    for (BackupFolder backup : repository.backups()) {
      String state = backup.state().name().toLowerCase(Locale.ROOT);
      try {
        add(backup.readManifest().manifest(), state, all, table);
      } catch (DamagedBackupException e) {
        addUnreadable(backup.name(), "damaged", String.valueOf(e.getMessage()), all, table);
      } catch (CommandFailedException e) {
        addUnreadable(backup.name(), state, e.getMessage(), all, table);
      }
    }
    repository
        .brokenLinks()
        .forEach(link -> commandEnvironment.err().println(link + BackupRepository.BROKEN_LINK));
    if (all.isEmpty()) {
      commandEnvironment
          .err()
          .println(location.url() + " has no backup. " + BackupRepository.LAYOUT);
    }
    commandEnvironment
        .out()
        .print(output.isJson() ? all + "\n" : all.isEmpty() ? "" : table.toString());
    TerminationMessage.write(
        commandEnvironment, Manifest.JSON.createObjectNode().put("backups", all.size()));
  }

  private static void add(Manifest manifest, String state, ArrayNode all, TextTable table) {
    all.add(BackupSummary.json(manifest).put("state", state));
    table.row(
        manifest.id(),
        shortCluster(manifest.cluster()),
        manifest.isSalvage() ? state + " salvage" : state,
        Long.toString(manifest.rows()),
        StatusTables.bytes(manifest.bytes()),
        keyspaces(manifest),
        manifest.leftOut().isEmpty() ? "-" : BackupSummary.leftOut(manifest));
  }

  private static String keyspaces(Manifest manifest) {
    List<String> notPointInTime = manifest.notPointInTime();
    return manifest.keyspaceNames().stream()
        .map(name -> notPointInTime.contains(name) ? name + " (not point-in-time)" : name)
        .collect(Collectors.joining(", "));
  }

  private void addUnreadable(
      BackupName name, String state, String why, ArrayNode all, TextTable table) {
    all.addObject()
        .put("id", name.id())
        .put("cluster", name.cluster())
        .put("state", state)
        .put("unreadable", why);
    table.row(name.id(), shortCluster(name.cluster()), state, "?", "?", "?", "?");
    commandEnvironment.err().println(why);
  }

  private static String shortCluster(String id) {
    return id.substring(0, id.indexOf('-'));
  }
}
