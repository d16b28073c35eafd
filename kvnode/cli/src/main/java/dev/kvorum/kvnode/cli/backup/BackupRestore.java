package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.meta.Keyspace;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv backup restore}. */
@Command(
    name = "restore",
    description = "Make a new keyspace from one keyspace of a backup.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup restore latest --in /backups --keyspace orders --as orders-old",
      "  kv backup restore 20261226T020000Z-5f0c --in /backups --replace",
      "",
      "It never writes to a keyspace that exists. With --replace the new keyspace takes the name in",
      "one step at the end; the old one counts as dropped and is kept for 7 days."
    })
final class BackupRestore implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      paramLabel = "ID",
      arity = "1..*",
      description =
          "As 'kv backup list' shows it, or latest. Several: the salvaged disks of one cluster.")
  private List<String> ids;

  @Mixin private BackupLocation.In location;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "The keyspace in the backup. Default: ${DEFAULT-VALUE}.")
  private String keyspace;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The name of the new keyspace. Default: that in the backup.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--replace",
      description =
          "Take the name from the keyspace that has it. Locks that are held in it are lost.")
  private boolean replaces;

  @Option(names = "--shards", paramLabel = "N", description = "Default: as in the backup.")
  private Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description = "rocksdb, lmdb, leveldb or memory. Default: as in the backup.")
  private Optional<String> engine = Optional.empty();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each shard. Default: as in the backup.")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--incomplete",
      description = "Restore salvaged disks although none has some of the shards.")
  private boolean isIncomplete;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  BackupRestore(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    if (!Keyspace.isName(name.orElse(keyspace))) {
      throw CommandFailedException.usage(
          "'" + name.orElse(keyspace) + "' is no name", "A keyspace's name " + Keyspace.NAME_FORM);
    }
    return location.use(commandEnvironment, this::restore);
  }

  private void restore(BackupRepository repository) throws IOException, DamagedBackupException {
    List<RestorePlan.Source> sources = new ArrayList<>();
    for (String id : ids) {
      BackupFolder backup = repository.find(id);
      Manifest manifest = backup.readManifest().manifest();
      if (id.equals(BackupRepository.LATEST) && manifest.isSalvage()) {
        repository.checkOneSalvage();
      }
      sources.add(new RestorePlan.Source(backup, manifest, manifest.contents(keyspace)));
      commandEnvironment
          .err()
          .println(
              "backup %s is of %s, and has %s"
                  .formatted(
                      manifest.id(),
                      BackupSummary.time(manifest.atMillis()),
                      String.join(", ", manifest.keyspaceNames())));
    }
    RestorePlan plan = RestorePlan.of(sources);
    plan.describeSalvage().forEach(commandEnvironment.err()::println);
    compareWithNewestCut(plan, repository);
    if (!plan.gaps().isEmpty() && !isIncomplete) {
      throw BackupFailures.failed(
          "no backup has " + plan.describeGaps(),
          "Salvage more disks and name all ids, or restore the other keys with --incomplete.");
    }
    try (var admin = new BackupClient(target, commandEnvironment)) {
      var destination =
          new Restore.Destination(name.orElse(keyspace), replaces, settings(plan.keyspace()));
      print(new Restore(admin, commandEnvironment.err()).run(plan, destination), plan);
    }
  }

  /** A salvage has the date of its run, but its node may have been down for days before. */
  private void compareWithNewestCut(RestorePlan plan, BackupRepository repository)
      throws IOException {
    Manifest first = plan.sources().getFirst().manifest();
    if (!first.isSalvage()) {
      return;
    }
    Optional<Manifest> newer =
        repository
            .newestCut(first.cluster(), keyspace)
            .filter(cut -> plan.isBehind(cut.contents(keyspace).keyspace()));
    if (newer.isEmpty()) {
      return;
    }
    String warning =
        "backup %s has writes that the salvaged disks lack".formatted(newer.get().id());
    if (ids.contains(BackupRepository.LATEST)) {
      throw CommandFailedException.usage(
          warning,
          "In place of 'latest' name %s, or %s for the salvaged disk."
              .formatted(newer.get().id(), first.id()));
    }
    commandEnvironment.err().println(warning);
  }

  private JsonNode settings(CutKeyspace saved) {
    return Manifest.JSON
        .createObjectNode()
        .put("shards", shards.orElse(saved.shardsWanted()))
        .put("engine", engine.orElse(saved.engine()))
        .put("replicationFactor", replicas.orElse(saved.replicationFactor()))
        .put("defaultTtl", DurationText.of(Duration.ofMillis(saved.defaultTtlMillis())))
        .put("history", DurationText.of(Duration.ofMillis(saved.historyMillis())))
        .put("quotaBytes", saved.quotaBytes());
  }

  private void print(Restore.Result result, RestorePlan plan) {
    PrintStream out = commandEnvironment.out();
    if (output.isJson()) {
      ObjectNode json =
          Manifest.JSON
              .createObjectNode()
              .put("keyspace", result.name())
              .put("id", result.id())
              .put("rows", result.rows());
      json.set("backups", Manifest.JSON.valueToTree(plan.ids()));
      result.replaced().ifPresent(old -> json.put("replaced", old));
      out.println(json);
      return;
    }
    out.println(
        "keyspace %s is restored: %s from backup %s%s"
            .formatted(
                result.name(),
                BackupSummary.rows(result.rows()),
                String.join(", ", plan.ids()),
                plan.gaps().isEmpty() ? "" : ", without " + plan.describeGaps()));
    result
        .replaced()
        .ifPresent(
            old ->
                out.println(
                    "the former one is kept for 7 days: 'kv keyspaces undrop %s --replace' brings it back"
                        .formatted(old)));
  }
}
