package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.text.SizeText;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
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
      "  kv backup list --in /backups --increments --since 2026-12-29T13:00Z --until 2026-12-29T14:00Z",
      "",
      "It needs no cluster. Without their key it shows only id and state of encrypted backups."
    })
final class BackupList implements Runnable {

  private static final int MANY_POINTS = 2_000;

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

  @Option(names = "--since", paramLabel = "TIME", description = "Only those from this time on.")
  private Optional<String> since = Optional.empty();

  @Option(names = "--until", paramLabel = "TIME", description = "Only those before this time.")
  private Optional<String> until = Optional.empty();

  @Option(names = "--increments", description = "Also each increment.")
  private boolean hasIncrements;

  @Mixin private Output output;

  private final ArrayNode rows = Manifest.JSON.createArrayNode();
  private final TextTable table =
      new TextTable("ID", "CLUSTER", "STATE", "ROWS", "SIZE", "KEYSPACES", "LEFT OUT");

  BackupList(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    location.use(commandEnvironment, this::list);
  }

  private void list(BackupRepository repository) throws DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    var warnings = new BackupWarnings(err);
    Catalog catalog = repository.catalog();
    ObjectNode result = Manifest.JSON.createObjectNode().put("backups", 0);
    if (isLatest || before.isPresent()) {
      RestorePoint chosen = one(catalog, warnings);
      add(chosen, catalog.isArchived(chosen.name()) ? RestorePoint.ARCHIVED : chosen.state());
      result.put("id", chosen.id());
    } else {
      addAll(catalog);
    }
    catalog.index().brokenLinks().forEach(link -> err.println(link.describe()));
    if (rows.isEmpty()) {
      err.println(
          location.url()
              + " has no backup"
              + (cluster.isEmpty() ? "" : " of that cluster")
              + (hasRange() ? " in that time." : ". " + BackupRepository.LAYOUT));
    }
    commandEnvironment
        .out()
        .print(output.isJson() ? rows + "\n" : rows.isEmpty() ? "" : table.toString());
    warnings.addDamage(
        catalog.clusters(cluster).stream().flatMap(id -> catalog.damaged(id).stream()).toList(),
        result);
    TerminationMessage.write(
        commandEnvironment, warnings.addTo(result.put("backups", rows.size())));
  }

  private boolean hasRange() {
    return since.isPresent() || until.isPresent();
  }

  private void addAll(Catalog catalog) {
    String from = since.map(text -> moment("--since", text)).orElse("");
    String to = until.map(text -> moment("--until", text)).orElse(BackupTarget.END);
    if (from.compareTo(to) > 0) {
      throw CommandFailedException.usage("--since is later than --until", "");
    }
    List<BackupName> names =
        Catalog.newestFirst(
                catalog.clusters(cluster).stream()
                    .flatMap(id -> catalog.between(id, from, to).stream()))
            .reversed();
    if (hasIncrements && names.size() > MANY_POINTS) {
      commandEnvironment
          .err()
          .println("reading %d points; --since and --until choose fewer".formatted(names.size()));
    }
    catalog.forEachWithState(
        names.stream().filter(name -> hasIncrements || !name.isIncrement()).toList(), this::add);
    List<BackupName> hidden = names.stream().filter(BackupName::isIncrement).toList();
    if (!hasIncrements && !hidden.isEmpty()) {
      commandEnvironment
          .err()
          .println(
              "increments: %d, up to %s; --increments shows them"
                  .formatted(hidden.size(), hidden.getLast().time()));
    }
  }

  private static String moment(String option, String text) {
    return PointInTime.parse(text)
        .map(BackupName::moment)
        .filter(moment -> Character.isDigit(moment.charAt(0)))
        .orElseThrow(() -> CommandFailedException.usage(option + " takes " + PointInTime.FORM, ""));
  }

  private RestorePoint one(Catalog catalog, BackupWarnings warnings) throws DamagedBackupException {
    if (hasRange()) {
      throw CommandFailedException.usage(
          "--since and --until don't go with --latest or --before", "");
    }
    var choice = new PointChoice(catalog, warnings);
    if (before.isPresent()) {
      return choice.before(before.get(), cluster, () -> "").chosen().opened();
    }
    RestorePoint found = choice.latest(cluster).chosen();
    if (found.matches(Manifest::isSalvage)) {
      throw CommandFailedException.usage(
          "the latest backup, %s, is of a salvaged disk, which may lack writes"
              .formatted(found.id()),
          "Name the id of a backup.");
    }
    for (String other : catalog.clusters("")) {
      if (other.startsWith(cluster)) {
        continue;
      }
      catalog
          .backups(other)
          .findFirst()
          .filter(each -> each.id().compareTo(found.id()) > 0)
          .ifPresent(
              each ->
                  warnings.accept(
                      "cluster %s has the newer backup %s".formatted(other, each.id())));
    }
    return found;
  }

  private void add(RestorePoint point, String state) {
    String clusterId = point.name().cluster();
    String shortCluster = clusterId.substring(0, clusterId.indexOf('-'));
    if (point.problem().isPresent()) {
      String why = point.problem().get().getMessage();
      rows.addObject()
          .put("id", point.id())
          .put("cluster", clusterId)
          .put("state", state)
          .put("unreadable", why);
      table.row(point.id(), shortCluster, state, "?", "?", "?", "?");
      if (!point.isManifestArchived()) { // a bucket may have hundreds, and their state says it
        commandEnvironment.err().println(why);
      }
      return;
    }
    Manifest manifest = point.manifest();
    rows.add(BackupSummary.json(manifest).put("state", state));
    table.row(
        point.id(),
        shortCluster,
        manifest.source().equals(Manifest.CUT) ? state : state + " " + manifest.source(),
        Long.toString(manifest.rows()),
        SizeText.rounded(manifest.bytes()),
        keyspaces(manifest),
        manifest.leftOut().isEmpty() ? "-" : BackupSummary.leftOut(manifest));
  }

  private static String keyspaces(Manifest manifest) {
    List<String> notPointInTime = manifest.notPointInTime();
    return manifest.keyspaceNames().stream()
        .map(
            name ->
                name
                    + (notPointInTime.contains(name) ? " (not point-in-time)" : "")
                    + lack(manifest.contents(name)))
        .collect(Collectors.joining(", "));
  }

  private static String lack(Manifest.Contents contents) {
    long hashes = contents.gaps().stream().mapToLong(HashRange::size).sum();
    return hashes == 0
        ? ""
        : " (lacks shards with %d %% of the keys)"
            .formatted(Math.ceilDiv(100 * hashes, HashRange.END));
  }
}
