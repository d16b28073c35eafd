package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.admin.LossOptions;
import dev.kvorum.kvnode.cli.admin.LostShards;
import dev.kvorum.kvnode.cli.bulk.PrefixCopy;
import dev.kvorum.kvnode.cli.bulk.PrefixOptions;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.RestoreRun;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv backup restore}. */
@Command(
    name = "restore",
    description = "Make new keyspaces from a backup, or copy a prefix into a live one.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup restore latest --in /backups --keyspace orders --as orders-old",
      "  kv backup restore 20261226T020000Z-5f0c --in /backups --replace",
      "  kv backup restore latest --in /backups --all",
      "  kv backup restore --before 2026-12-29T14:03:00Z --in /backups --keyspace orders --as orders-1402",
      "  kv backup restore latest --in /backups --keyspace orders --prefix open/ --dry-run",
      "",
      "The name must be free, or that of a keyspace that was never written. With --replace the new",
      "keyspace takes the name in one step at the end; the old one counts as dropped and is kept for",
      "7 days. Engine and replicas are those of the keyspace that has the name; without one, and with",
      "--replace, those in the backup. If the cluster has too few nodes for these replicas, the",
      "keyspace gets as many as the keyspace default has."
    })
final class BackupRestore implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Parameters(
      paramLabel = "ID",
      arity = "0..*",
      description =
          "As 'kv backup list' shows it, or latest. Several: the salvaged disks of one cluster.")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = "--before",
      paramLabel = "TIME",
      description =
          "In place of an ID: the last backup or increment before " + PointInTime.FORM + ".")
  private Optional<String> before = Optional.empty();

  @Mixin private BackupLocation.In location;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace in the backup. Default: default.")
  private Optional<String> keyspace = Optional.empty();

  @Option(names = "--all", description = "Check all keyspaces of the backup, then restore each.")
  private boolean isAll;

  @Option(
      names = "--record",
      paramLabel = "NAME",
      description =
          "Let the cluster record the restore. The same command then goes on after a kill, and never restores a keyspace twice.")
  private Optional<String> record = Optional.empty();

  @Mixin private RestoreOptions.OfBackup options;
  @Mixin private PrefixOptions prefix;
  @Mixin private LossOptions loss;

  @Option(
      names = "--incomplete",
      description = "Restore salvaged disks although none has some of the shards.")
  private boolean isIncomplete;

  @Mixin private PreferOption prefer;
  @Mixin private AdminTarget target;
  @Mixin private Output output;

  BackupRestore(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    checkUsage();
    var report = new RestoreReport(commandEnvironment, output);
    Optional<PrefixCopy> copy = prefix.copy();
    Endpoints ports =
        copy.isPresent()
            ? target.endpointsForKeys(commandEnvironment)
            : new Endpoints(target.endpoints(commandEnvironment), target.timeout());
    try (var admin = new BackupClient(ports, commandEnvironment)) {
      Optional<RestoreRecorder> recorder =
          record.flatMap(
              name -> recordedBackup().map(backup -> new RestoreRecorder(admin, name, backup)));
      // First, as the backup of a completed restore may be deleted by now.
      Optional<RestoreInfo> completed = recorder.flatMap(RestoreRecorder::completed);
      if (completed.isPresent()) {
        RestoreRecorder.checkHas(completed.get(), askedFor(completed.get(), report));
        report.completedEarlier(completed.get(), ids);
        return;
      }
      var sequence =
          new RestoreSequence(admin, options, recorder, report, commandEnvironment.err());
      location.use(
          commandEnvironment,
          repository -> {
            List<RestorePlan> plans =
                planner(repository, report)
                    .plans(() -> admin.read(AdminRoutes.CLUSTER.of()).clusterId(), report::leftOut);
            if (copy.isPresent()) {
              sequence.prefix(plans.getFirst(), copy.get(), ports);
              return;
            }
            options.checkNames(
                plans.stream().map(plan -> options.name(plan.keyspace().name())).toList());
            recorder.filter(_ -> before.isPresent()).ifPresent(each -> each.checkSamePoint(plans));
            var supported = new SupportedSettings(admin, options, report);
            restore(supported.of(plans), sequence, report);
          });
    }
  }

  private RestorePlanner planner(BackupRepository repository, RestoreReport report) {
    return new RestorePlanner(
        repository.catalog(),
        new RestorePlanner.Choice(
            ids, before, Optional.of(oneKeyspace()).filter(_ -> !isAll), prefer.ids()),
        Optional.of(record.isPresent() ? ExitCode.REFUSED : ExitCode.FAILED)
            .filter(_ -> !isIncomplete),
        report::warn,
        commandEnvironment.err());
  }

  /** Empty for a text that is no time: the target then says which times there are. */
  private Optional<String> recordedBackup() {
    return before.isPresent()
        ? PointInTime.parse(before.get()).map(RestoreInfo::backupBefore)
        : Optional.of(Collections.min(ids));
  }

  /** The keyspaces that a completed record must have. It doesn't say what was selected. */
  private List<String> askedFor(RestoreInfo completed, RestoreReport report) {
    if (!isAll) {
      return List.of(options.name(oneKeyspace()));
    }
    if (completed.keyspaces().size() > 1 && ids.size() <= 1) {
      return List.of(); // only --all records several, so the backup need not be readable
    }
    List<String> names = new ArrayList<>();
    location.use(
        commandEnvironment,
        repository -> names.addAll(planner(repository, report).remainingKeyspaces(completed)));
    return names;
  }

  private void checkUsage() {
    if (ids.isEmpty() == before.isEmpty()) {
      throw CommandFailedException.usage(
          "name either the ID of a backup or a time by --before",
          "'kv backup list' shows the ids; 'latest' is the newest.");
    }
    if (prefix.copy().isPresent() && (isAll || record.isPresent() || options.isForNewKeyspace())) {
      throw CommandFailedException.usage(
          "--prefix copies keys into one keyspace that exists",
          "Leave out --all, --record, --replace, --replace-keyspace, --shards, --engine and --replicas.");
    }
    if (isAll && (keyspace.isPresent() || options.isForOneKeyspace())) {
      throw CommandFailedException.usage(
          "--keyspace, --as and --shards are for one keyspace", "Leave them out, or --all.");
    }
    if (record.filter(text -> !text.matches(RestoreRun.NAME)).isPresent()) {
      throw CommandFailedException.usage(
          "'" + record.get() + "' is no name", "A restore's name " + RestoreRun.NAME_FORM);
    }
    if (record.isPresent() && (ids.contains(BackupRepository.LATEST) || options.replacesAny())) {
      throw CommandFailedException.usage(
          "--record doesn't go with 'latest' and --replace, which mean something else each time",
          "Name the id of the backup, and use --replace-keyspace NAME=ID.");
    }
    if (loss.isLost() && (isAll || !options.replacesAny())) {
      throw CommandFailedException.usage("--lost is for one keyspace, and needs --replace", "");
    }
    options.checkUsage(oneKeyspace());
  }

  private String oneKeyspace() {
    return keyspace.orElse(ClusterState.DEFAULT_KEYSPACE);
  }

  private void restore(List<RestorePlan> plans, RestoreSequence sequence, RestoreReport report)
      throws IOException, DamagedBackupException {
    if (isAll || record.isPresent()) {
      sequence.all(plans);
      report.all(plans.stream().flatMap(plan -> plan.ids().stream()).distinct().toList());
    } else {
      Optional<LostShards> lost =
          Optional.of(options.name(oneKeyspace()))
              .filter(_ -> loss.isLost())
              .map(name -> new LostShards(target, name, loss, commandEnvironment));
      lost.ifPresent(LostShards::announce);
      report.only(sequence.one(plans.getFirst(), _ -> lost.ifPresent(LostShards::fence)));
    }
  }
}
