package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the backups or increments that the keyspaces of a restore come from.
 *
 * @param gapExitCode of a restore whose salvaged disks lack shards; empty if they may
 */
record RestorePlanner(
    BackupRepository repository, Choice choice, Optional<ExitCode> gapExitCode, PrintStream err) {
  /**
   * @param ids none if there is a time
   * @param keyspace empty for all
   */
  record Choice(List<String> ids, Optional<String> before, Optional<String> keyspace) {}

  /**
   * @param ownCluster gives the id of the cluster that is being restored
   * @param leftOut gets each keyspace that the cluster had, and that no point has
   */
  List<RestorePlan> plans(Supplier<String> ownCluster, Consumer<String> leftOut)
      throws IOException, DamagedBackupException {
    List<BackupFolder> folders = new ArrayList<>();
    for (String id : choice.ids()) {
      folders.add(repository.find(id));
    }
    if (choice.before().isPresent()) {
      folders.add(
          new PointInTime(repository, err)
              .find(
                  choice.before().get(), repository.points("", repository.backups()), ownCluster));
    }
    return choice.before().isPresent()
            || folders.size() == 1 && folders.getFirst().name().isIncrement()
        ? ofPoints(new RestorePoints(repository, folders.getFirst(), err), leftOut)
        : ofBackups(folders);
  }

  /** The keyspaces of those backups of a completed restore that are still there. */
  List<String> remainingKeyspaces(RestoreInfo completed)
      throws IOException, DamagedBackupException {
    List<String> ids = choice.ids();
    if (choice.before().isPresent()) {
      Instant moment =
          Instant.ofEpochMilli(completed.backupAtMillis()).truncatedTo(ChronoUnit.SECONDS);
      ids =
          List.of(
              repository.points("", repository.backups()).stream()
                  .map(BackupFolder::name)
                  .filter(name -> name.time().equals(moment))
                  .map(BackupName::id)
                  .findFirst()
                  .orElse("of " + moment));
    }
    List<RestorePoint> backups = new ArrayList<>();
    for (String id : ids) {
      if (repository.has(id)) {
        backups.add(open(repository.find(id)));
      } else {
        err.println(
            "%s has no backup %s, so it is unknown whether that had more keyspaces than were restored"
                .formatted(repository.url(), id));
      }
    }
    return keyspaceNames(backups);
  }

  private boolean isAll() {
    return choice.keyspace().isEmpty();
  }

  private List<RestorePlan> ofPoints(RestorePoints points, Consumer<String> leftOut)
      throws IOException, DamagedBackupException {
    if (choice.keyspace().isPresent()) {
      return List.of(planOf(points.requireChainOf(choice.keyspace().get())));
    }
    List<RestorePlan> plans = new ArrayList<>();
    for (String name : points.keyspaceNames()) {
      Optional<KeyspaceChain> chain = points.chainOf(name);
      if (chain.isPresent()) {
        plans.add(planOf(chain.get()));
      } else {
        leftOut.accept(name);
      }
    }
    return plans;
  }

  private RestorePlan planOf(KeyspaceChain chain) throws IOException, DamagedBackupException {
    return RestorePlan.of(List.of(chain.hasIncrements() ? chain.checked(err) : chain));
  }

  private List<RestorePlan> ofBackups(List<BackupFolder> folders)
      throws IOException, DamagedBackupException {
    List<RestorePoint> backups = new ArrayList<>();
    for (BackupFolder folder : folders) {
      backups.add(open(folder));
    }
    int latest = choice.ids().indexOf(BackupRepository.LATEST);
    if (latest >= 0 && backups.get(latest).manifest().isSalvage()) {
      repository.checkOneSalvage();
    }
    List<RestorePlan> plans = new ArrayList<>();
    for (String name : choice.keyspace().map(List::of).orElseGet(() -> keyspaceNames(backups))) {
      plans.add(plan(name, backups));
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
    RestorePoint point = RestorePoint.open(backup);
    Manifest manifest = point.manifest();
    err.println(
        "%s, and has %s%s"
            .formatted(
                point.describe(),
                String.join(", ", manifest.keyspaceNames()),
                isAll() && !manifest.leftOut().isEmpty()
                    ? "; left out: " + BackupSummary.leftOut(manifest)
                    : ""));
    return point;
  }

  private RestorePlan plan(String name, List<RestorePoint> backups) throws IOException {
    // A salvaged disk may have had no replica of some keyspace.
    RestorePlan plan =
        RestorePlan.of(
            backups.stream()
                .filter(backup -> !isAll() || backup.has(name))
                .map(backup -> new KeyspaceChain(name, backup))
                .toList());
    plan.describeSalvage().forEach(err::println);
    compareWithNewestCut(plan);
    if (!plan.gaps().isEmpty() && gapExitCode.isPresent()) {
      throw new CommandFailedException(
          gapExitCode.get(),
          "no backup has " + plan.describeGaps() + (isAll() ? " of keyspace " + name : ""),
          "Salvage more disks and name all ids, or restore the other keys with --incomplete.");
    }
    return plan;
  }

  /** A salvage has the date of its run, but its node may have been down for days before. */
  private void compareWithNewestCut(RestorePlan plan) throws IOException {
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
    if (choice.ids().contains(BackupRepository.LATEST)) {
      throw CommandFailedException.usage(
          warning,
          "In place of 'latest' name %s, or %s for the salvaged disk."
              .formatted(newer.get().id(), first.id()));
    }
    err.println(warning);
  }
}
