package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.cli.status.StatusTables;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv backup list}. */
@Command(
    name = "list",
    description = "Show the backups, the oldest first.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup list --in /backups",
      "  kv backup list --in s3://backups/demo --json | jq -r '.[-1].id'",
      "  kv backup list --in /backups --increments",
      "",
      "It needs no cluster. Without their key it shows only id and state of encrypted backups."
    })
final class BackupList implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Mixin private BackupLocation.In location;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "Only those of the cluster whose id begins so.")
  private String cluster = "";

  @Option(names = "--latest", description = "Only the newest verified backup or increment.")
  private boolean isLatest;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      description = "Only the one that 'restore --before' begins with.")
  private Optional<String> before = Optional.empty();

  @Option(names = "--increments", description = "Also each increment.")
  private boolean hasIncrements;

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
    List<BackupFolder> full = repository.backups();
    List<BackupFolder> points = isOne() ? List.of() : repository.points(cluster, full);
    List<BackupFolder> backups =
        isOne()
            ? List.of(one(repository, full))
            : points.stream().filter(each -> hasIncrements || !each.name().isIncrement()).toList();
    for (BackupFolder backup : backups) {
      String state = backup.state().name().toLowerCase(Locale.ROOT);
      try {
        add(backup.readManifest().manifest(), state, all, table);
      } catch (DamagedBackupException e) {
        addUnreadable(backup.name(), "damaged", String.valueOf(e.getMessage()), all, table);
      } catch (CommandFailedException e) {
        addUnreadable(backup.name(), state, e.getMessage(), all, table);
      }
    }
    repository.brokenLinks().forEach(link -> commandEnvironment.err().println(link.describe()));
    if (all.isEmpty()) {
      commandEnvironment
          .err()
          .println(
              location.url()
                  + (cluster.isEmpty() ? " has no backup. " : " has no backup of that cluster. ")
                  + BackupRepository.LAYOUT);
    }
    commandEnvironment
        .out()
        .print(output.isJson() ? all + "\n" : all.isEmpty() ? "" : table.toString());
    List<BackupName> hidden =
        points.stream()
            .map(BackupFolder::name)
            .filter(name -> name.isIncrement() && !hasIncrements)
            .toList();
    if (!hidden.isEmpty()) {
      commandEnvironment
          .err()
          .println(
              "increments: %d, up to %s; --increments shows them"
                  .formatted(hidden.size(), hidden.getLast().time()));
    }
    ObjectNode result = Manifest.JSON.createObjectNode().put("backups", all.size());
    if (isOne()) {
      BackupName chosen = backups.getFirst().name();
      result.put("id", chosen.id());
      BackupName newest = full.getLast().name();
      if (!newest.cluster().equals(chosen.cluster())
          && newest.id().compareTo(chosen.id()) > 0
          && before.isEmpty()) {
        String warning =
            "cluster %s has the newer backup %s".formatted(newest.cluster(), newest.id());
        commandEnvironment.err().println(warning);
        result.put("warning", warning);
      }
    }
    TerminationMessage.write(commandEnvironment, result);
  }

  private boolean isOne() {
    return isLatest || before.isPresent();
  }

  private BackupFolder one(BackupRepository repository, List<BackupFolder> full)
      throws IOException {
    return before.isPresent()
        ? new PointInTime(repository, commandEnvironment.err())
            .find(before.get(), repository.points(cluster, full), () -> "")
        : repository.latestOf(cluster, full);
  }

  private static void add(Manifest manifest, String state, ArrayNode all, TextTable table) {
    all.add(BackupSummary.json(manifest).put("state", state));
    table.row(
        manifest.id(),
        shortCluster(manifest.cluster()),
        manifest.source().equals(Manifest.CUT) ? state : state + " " + manifest.source(),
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
