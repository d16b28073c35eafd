package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv backup plan}. */
@Command(
    name = "plan",
    description = "Say what a restore of all keyspaces would lack. It needs no cluster.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup plan 20261229T020000Z-5f0c 20261229T020100Z-77d1 --in /backups",
      "",
      "Run it on salvaged disks before you give up the old cluster. The exit code is 8 if the",
      "restore would lack something that you haven't accepted, or needs your choice of a disk."
    })
final class BackupPlan implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      paramLabel = "ID",
      arity = "1..*",
      description =
          "As 'kv backup list' shows it, or latest. Several: the salvaged disks of one cluster.")
  private List<String> ids = new ArrayList<>();

  @Option(names = "--incomplete", description = "Accept that no disk has some of the shards.")
  private boolean isIncomplete;

  @Option(
      names = "--without-keyspace",
      paramLabel = "NAME",
      split = ",",
      description = "Accept that these keyspaces are left out.")
  private List<String> withoutKeyspaces = new ArrayList<>();

  @Option(
      names = "--ignore-newer-backup",
      description = "Accept that a regular backup has writes that the disks lack.")
  private boolean ignoresNewerBackup;

  @Mixin private PreferOption prefer;
  @Mixin private BackupLocation.In location;
  @Mixin private Output output;

  /** The options that would accept what the restore lacks. */
  private final Set<String> missingOptions = new LinkedHashSet<>();

  private final List<String> leftOut = new ArrayList<>();

  BackupPlan(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    location.use(commandEnvironment, this::plan);
  }

  private void plan(BackupRepository repository) throws IOException, DamagedBackupException {
    var warnings = new BackupWarnings(commandEnvironment.err());
    var planner =
        new RestorePlanner(
            repository.catalog(),
            new RestorePlanner.Choice(ids, Optional.empty(), Optional.empty(), prefer.ids()),
            Optional.empty(),
            warnings,
            commandEnvironment.err());
    List<RestorePlan> plans =
        planner.plans(
            () -> "",
            (name, why) -> {
              leftOut.add(name);
              warnings.accept("keyspace %s is left out: %s".formatted(name, why));
            });
    for (RestorePlan plan : plans) {
      checkVerified(plan);
      if (!plan.gaps().isEmpty() && !isIncomplete) {
        missingOptions.add("--incomplete");
      }
      if (plan.newerBackup().isPresent() && !ignoresNewerBackup) {
        missingOptions.add("--ignore-newer-backup");
      }
    }
    List<String> unaccepted =
        leftOut.stream().filter(name -> !withoutKeyspaces.contains(name)).toList();
    if (!unaccepted.isEmpty()) {
      missingOptions.add("--without-keyspace=" + String.join(",", unaccepted));
    }
    if (!missingOptions.isEmpty()) {
      throw new CommandFailedException(
          ExitCode.REFUSED,
          "a restore would lack data, as the lines above say",
          "To accept that, add " + String.join(" ", missingOptions));
    }
    print(plans.stream().map(plan -> plan.keyspace().name()).toList(), warnings);
  }

  private static void checkVerified(RestorePlan plan) {
    for (KeyspaceChain source : plan.sources()) {
      for (RestorePoint point : source.links()) {
        if (!point.isVerified()) {
          throw BackupFailures.failed(
              point.id() + " is not verified",
              "'kv backup verify %s' says whether it is whole.".formatted(point.id()));
        }
      }
    }
  }

  private void print(List<String> keyspaces, BackupWarnings warnings) {
    ObjectNode result = Manifest.JSON.createObjectNode();
    keyspaces.forEach(result.putArray("keyspaces")::add);
    leftOut.forEach(result.putArray("leftOut")::add);
    warnings.addListTo(result);
    commandEnvironment
        .out()
        .println(
            output.isJson()
                ? result
                : "a restore would have the keyspaces " + String.join(", ", keyspaces));
  }
}
