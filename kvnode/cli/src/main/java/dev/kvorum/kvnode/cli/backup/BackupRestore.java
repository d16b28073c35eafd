package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.RestoreRun;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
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
    description = "Make new keyspaces from one keyspace of a backup, or from all.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup restore latest --in /backups --keyspace orders --as orders-old",
      "  kv backup restore 20261226T020000Z-5f0c --in /backups --replace",
      "  kv backup restore latest --in /backups --all",
      "  kv backup restore --before 2026-12-29T14:03:00Z --in /backups --keyspace orders --as orders-1402",
      "",
      "The name must be free, or that of a keyspace that was never written. With --replace the new",
      "keyspace takes the name in one step at the end; the old one counts as dropped and is kept for",
      "7 days. Engine and replicas are those of the keyspace that has the name; without one, and with",
      "--replace, those in the backup."
    })
final class BackupRestore implements Callable<Integer> {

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

  @Mixin private RestoreOptions options;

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
    checkUsage();
    var report = new RestoreReport(commandEnvironment, output);
    try (var admin = new BackupClient(target, commandEnvironment)) {
      Optional<RestoreRecorder> recorder =
          record.flatMap(
              name -> recordedBackup().map(backup -> new RestoreRecorder(admin, name, backup)));
      // First, as the backup of a completed restore may be deleted by now.
      Optional<RestoreInfo> completed = recorder.flatMap(RestoreRecorder::completed);
      if (completed.isPresent()) {
        RestoreRecorder.checkHas(completed.get(), askedFor(completed.get()));
        report.completedEarlier(completed.get(), ids);
        return ExitCode.OK.number();
      }
      var sequence = new RestoreSequence(admin, options, recorder, commandEnvironment.err());
      return location.use(
          commandEnvironment,
          repository -> {
            List<RestorePlan> plans = plans(repository, admin, report);
            recorder.filter(_ -> before.isPresent()).ifPresent(each -> each.checkSamePoint(plans));
            restore(plans, sequence, report);
          });
    }
  }

  /** Empty for a text that is no time: the target then says which times there are. */
  private Optional<String> recordedBackup() {
    return before.isPresent()
        ? PointInTime.parse(before.get()).map(RestoreInfo::backupBefore)
        : Optional.of(Collections.min(ids));
  }

  /** The keyspaces that a completed record must have. It doesn't say what was selected. */
  private List<String> askedFor(RestoreInfo completed) {
    if (!isAll) {
      return List.of(options.name(oneKeyspace()));
    }
    if (completed.keyspaces().size() > 1 && ids.size() <= 1) {
      return List.of(); // only --all records several, so the backup need not be readable
    }
    List<RestorePoint> backups = new ArrayList<>();
    location.use(commandEnvironment, repository -> backups.addAll(openRemaining(repository)));
    return keyspaceNames(backups);
  }

  private List<RestorePoint> openRemaining(BackupRepository repository)
      throws IOException, DamagedBackupException {
    List<RestorePoint> backups = new ArrayList<>();
    for (String id : ids) {
      if (repository.has(id)) {
        backups.add(open(repository.find(id)));
      } else {
        commandEnvironment
            .err()
            .println(
                "%s has no backup %s, so it is unknown whether that had more keyspaces than were restored"
                    .formatted(location.url(), id));
      }
    }
    return backups;
  }

  private void checkUsage() {
    if (ids.isEmpty() == before.isEmpty()) {
      throw CommandFailedException.usage(
          "name either the ID of a backup or a time by --before",
          "'kv backup list' shows the ids; 'latest' is the newest.");
    }
    String name = options.name(oneKeyspace());
    if (!Keyspace.isName(name)) {
      throw CommandFailedException.usage(
          "'" + name + "' is no name", "A keyspace's name " + Keyspace.NAME_FORM);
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
    options.checkUsage();
  }

  private String oneKeyspace() {
    return keyspace.orElse(ClusterState.DEFAULT_KEYSPACE);
  }

  private void restore(List<RestorePlan> plans, RestoreSequence sequence, RestoreReport report)
      throws IOException, DamagedBackupException {
    if (isAll || record.isPresent()) {
      sequence.all(plans, report::add);
      report.all(plans.stream().flatMap(plan -> plan.ids().stream()).distinct().toList());
    } else {
      report.only(sequence.one(plans.getFirst()));
    }
  }

  private List<RestorePlan> plans(
      BackupRepository repository, BackupClient admin, RestoreReport report)
      throws IOException, DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    List<BackupFolder> folders = new ArrayList<>();
    for (String id : ids) {
      folders.add(repository.find(id));
    }
    if (before.isPresent()) {
      folders.add(
          new PointInTime(location.url(), err)
              .find(
                  before.get(),
                  repository.points("", repository.backups()),
                  () -> admin.read(AdminRoutes.CLUSTER.of()).clusterId()));
    }
    return before.isPresent() || folders.size() == 1 && folders.getFirst().name().isIncrement()
        ? plans(new RestorePoints(repository, folders.getFirst(), err), report)
        : plans(folders, repository);
  }

  private List<RestorePlan> plans(RestorePoints points, RestoreReport report)
      throws IOException, DamagedBackupException {
    List<KeyspaceChain> chains = new ArrayList<>();
    for (String name : isAll ? points.keyspaceNames() : List.<String>of()) {
      points.chainOf(name).ifPresentOrElse(chains::add, () -> report.leftOut(name));
    }
    if (!isAll) {
      chains.add(points.requireChainOf(oneKeyspace()));
    }
    options.checkNames(chains.stream().map(chain -> options.name(chain.keyspace())).toList());
    return chains.stream().map(chain -> RestorePlan.of(List.of(chain))).toList();
  }

  private List<RestorePlan> plans(List<BackupFolder> folders, BackupRepository repository)
      throws IOException, DamagedBackupException {
    List<RestorePoint> backups = new ArrayList<>();
    for (BackupFolder folder : folders) {
      backups.add(open(folder));
    }
    if (ids.contains(BackupRepository.LATEST)
        && backups.get(ids.indexOf(BackupRepository.LATEST)).manifest().isSalvage()) {
      repository.checkOneSalvage();
    }
    List<String> names = isAll ? keyspaceNames(backups) : List.of(oneKeyspace());
    options.checkNames(names.stream().map(options::name).toList());
    List<RestorePlan> plans = new ArrayList<>();
    for (String name : names) {
      plans.add(plan(name, backups, repository));
    }
    return plans;
  }

  private static List<String> keyspaceNames(List<RestorePoint> backups) {
    return backups.stream()
        .flatMap(backup -> backup.manifest().keyspaceNames().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private RestorePoint open(BackupFolder backup) throws IOException, DamagedBackupException {
    var point = new RestorePoint(backup, backup.readManifest().manifest());
    Manifest manifest = point.manifest();
    commandEnvironment
        .err()
        .println(
            "%s, and has %s%s"
                .formatted(
                    point.describe(),
                    String.join(", ", manifest.keyspaceNames()),
                    isAll && !manifest.leftOut().isEmpty()
                        ? "; left out: " + BackupSummary.leftOut(manifest)
                        : ""));
    return point;
  }

  private RestorePlan plan(String name, List<RestorePoint> backups, BackupRepository repository)
      throws IOException {
    // A salvaged disk may have had no replica of some keyspace.
    RestorePlan plan =
        RestorePlan.of(
            backups.stream()
                .filter(backup -> !isAll || backup.has(name))
                .map(backup -> new KeyspaceChain(name, List.of(backup)))
                .toList());
    plan.describeSalvage().forEach(commandEnvironment.err()::println);
    compareWithNewestCut(plan, repository);
    if (!plan.gaps().isEmpty() && !isIncomplete) {
      throw new CommandFailedException(
          record.isPresent() ? ExitCode.REFUSED : ExitCode.FAILED,
          "no backup has " + plan.describeGaps() + (isAll ? " of keyspace " + name : ""),
          "Salvage more disks and name all ids, or restore the other keys with --incomplete.");
    }
    return plan;
  }

  /** A salvage has the date of its run, but its node may have been down for days before. */
  private void compareWithNewestCut(RestorePlan plan, BackupRepository repository)
      throws IOException {
    Manifest first = plan.sources().getFirst().manifest();
    if (!first.isSalvage()) {
      return;
    }
    String name = plan.keyspace().name();
    Optional<Manifest> newer =
        repository
            .newestCut(first.cluster(), name)
            .filter(cut -> plan.isBehind(cut.contents(name).keyspace()));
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
}
