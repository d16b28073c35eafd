package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the backups or increments that the keyspaces of a restore come from.
 *
 * @param gapExitCode of a restore whose salvaged disks lack shards; empty if they may
 */
record RestorePlanner(
    Catalog catalog,
    Choice choice,
    Optional<ExitCode> gapExitCode,
    Consumer<String> warn,
    PrintStream err) {
  /**
   * @param ids none if there is a time
   * @param keyspace empty for all
   * @param preferred the salvaged disks that win where the disks prove no order; an earlier one
   *     wins over a later one
   */
  record Choice(
      List<String> ids,
      Optional<String> before,
      Optional<String> keyspace,
      List<String> preferred) {}

  /**
   * @param ownCluster gives the id of the cluster that is being restored
   * @param leftOut gets the name of each keyspace that the cluster had and that isn't restored, and
   *     the reason
   */
  List<RestorePlan> plans(Supplier<String> ownCluster, BiConsumer<String, String> leftOut)
      throws IOException, DamagedBackupException {
    var finder = new PointChoice(catalog, warn);
    if (choice.before().isPresent()) {
      return ofPoint(finder.before(choice.before().get(), "", ownCluster), leftOut);
    }
    List<KeyspaceSources> named = choice.ids().stream().map(finder::named).toList();
    return named.size() == 1 && !named.getFirst().chosen().matches(Manifest::isSalvage)
        ? ofPoint(named.getFirst(), leftOut)
        : ofDisks(named.stream().map(KeyspaceSources::chosen).toList(), leftOut);
  }

  /** The keyspaces of those backups of a completed restore that are still there. */
  List<String> remainingKeyspaces(RestoreInfo completed) throws DamagedBackupException {
    List<String> ids = choice.ids();
    if (choice.before().isPresent()) {
      String moment = BackupName.moment(Instant.ofEpochMilli(completed.backupAtMillis()));
      ids =
          List.of(
              catalog.clusters("").stream()
                  .flatMap(
                      cluster ->
                          catalog.between(cluster, moment, moment + BackupTarget.END).stream())
                  .map(BackupName::id)
                  .findFirst()
                  .orElse("of " + BackupName.time(moment)));
    }
    List<RestorePoint> backups = new ArrayList<>();
    for (String id : ids) {
      Optional<RestorePoint> found = catalog.withId(id);
      if (found.isPresent()) {
        backups.add(open(found.get()));
      } else {
        err.println(
            "%s has no backup %s, so it is unknown whether that had more keyspaces than were restored"
                .formatted(catalog.url(), id));
      }
    }
    return backups.size() > 1
        ? new SalvagedKeyspaces(backups, _ -> {}).names()
        : backups.stream().flatMap(backup -> backup.manifest().keyspaceNames().stream()).toList();
  }

  private boolean isAll() {
    return choice.keyspace().isEmpty();
  }

  private List<RestorePlan> ofPoint(KeyspaceSources points, BiConsumer<String, String> leftOut)
      throws IOException, DamagedBackupException {
    if (!points.takesEarlier()) {
      open(points.chosen());
      if (isAll()
          && points.chosen().matches(each -> each.keyspaceIds().size() > each.keyspaces().size())) {
        warn.accept(
            "backup %s lacks some keyspaces of its cluster; --before also takes those of earlier backups"
                .formatted(points.chosen().id()));
      }
    }
    List<RestorePlan> plans = new ArrayList<>();
    Map<String, String> missing = new TreeMap<>();
    for (KeyspaceChain chain :
        isAll()
            ? points.chains(
                name ->
                    missing.put(name, "no point has it, back to the last backup of all keyspaces"))
            : List.of(points.requireChainOf(choice.keyspace().get()))) {
      if (points.takesEarlier()) {
        err.println(
            "keyspace %s: %s".formatted(chain.keyspace(), chain.links().getFirst().describe()));
      }
      plans.add(RestorePlan.ofCut(chain.hasIncrements() ? chain.checked(err) : chain));
    }
    for (Cut.LeftOut each : points.chosen().manifest().leftOut()) {
      if (isAll() && plans.stream().noneMatch(plan -> plan.keyspace().name().equals(each.name()))) {
        missing.putIfAbsent(each.name(), points.chosen().whyItLacks(each));
      }
    }
    missing.forEach(leftOut);
    return plans;
  }

  private List<RestorePlan> ofDisks(List<RestorePoint> backups, BiConsumer<String, String> leftOut)
      throws IOException, DamagedBackupException {
    for (RestorePoint backup : backups) {
      open(backup);
    }
    int latest = choice.ids().indexOf(BackupRepository.LATEST);
    if (latest >= 0 && backups.get(latest).manifest().isSalvage()) {
      // The disk that was salvaged last may be the furthest behind.
      List<String> ids =
          catalog
              .backups(backups.get(latest).name().cluster())
              .filter(each -> each.matches(Manifest::isSalvage))
              .map(RestorePoint::id)
              .sorted()
              .toList();
      if (ids.size() > 1) {
        throw CommandFailedException.usage(
            catalog.url() + " has several salvaged disks, and 'latest' would take only one of them",
            "Name all in its place: " + String.join(" ", ids));
      }
    }
    var disks = new SalvagedKeyspaces(backups, warn);
    for (String id : choice.preferred()) {
      if (backups.stream().noneMatch(backup -> backup.id().equals(id))) {
        throw CommandFailedException.usage(
            "--prefer names %s, which is not among the backups that you have named".formatted(id),
            "It takes " + String.join(", ", choice.ids()) + ".");
      }
    }
    var copies = new DiskChoice(choice.preferred());
    List<RestorePlan> plans = new ArrayList<>();
    for (String name : choice.keyspace().map(List::of).orElseGet(disks::names)) {
      plans.add(plan(name, disks.sourcesOf(name), copies));
    }
    copies.report(warn, err);
    for (RestorePlan plan : plans) {
      plan.describeSalvage().forEach(err::println);
      checkComplete(plan);
      new SalvagedTransactions(plan).report(warn, err);
    }
    for (SalvagedKeys keys :
        plans.stream().flatMap(plan -> plan.salvagedKeys().stream()).toList()) {
      keys.check(warn, err);
    }
    if (isAll()) {
      disks.leftOut().forEach(leftOut);
    }
    return plans;
  }

  private RestorePoint open(RestorePoint point) throws DamagedBackupException {
    Manifest manifest = point.opened().manifest();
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

  /**
   * @param sources the disk with the newest settings comes first
   */
  private RestorePlan plan(String name, List<KeyspaceChain> sources, DiskChoice copies) {
    CutKeyspace keyspace = sources.getFirst().contents().keyspace().named(name);
    List<RestorePlan.Part> parts =
        keyspace.isLeaderless()
            ? sources.stream().flatMap(source -> RestorePlan.partsOf(source).stream()).toList()
            : copies.partsOf(name, sources);
    RestorePlan plan = RestorePlan.of(keyspace, sources, parts);
    return plan.withNewerBackup(newerBackup(plan));
  }

  private void checkComplete(RestorePlan plan) {
    String name = plan.keyspace().name();
    plan.newerBackup().ifPresent(newer -> reportNewerBackup(plan, newer));
    if (!plan.gaps().isEmpty() && gapExitCode.isPresent()) {
      throw new CommandFailedException(
          gapExitCode.get(),
          "no backup has " + plan.describeGaps() + (isAll() ? " of keyspace " + name : ""),
          "Salvage more disks and name all ids, or restore the other keys with --incomplete.");
    }
    if (!plan.gaps().isEmpty()) {
      warn.accept(
          "keyspace %s lacks shards: no backup has %s".formatted(name, plan.describeGaps()));
    }
  }

  /**
   * The last regular backup or increment, if it has writes that the salvaged disks lack. A salvage
   * has the date of its run, but its node may have been down for days before.
   */
  private Optional<Manifest> newerBackup(RestorePlan plan) {
    Manifest first = plan.sources().getFirst().manifest();
    String name = plan.keyspace().name();
    return catalog
        .search(
            first.cluster(),
            BackupTarget.END,
            _ -> true,
            each -> each.isVerified() && each.has(name) && !each.manifest().isSalvage())
        .map(RestorePoint::manifest)
        .filter(cut -> plan.isBehind(cut.contents(name).keyspace()));
  }

  private void reportNewerBackup(RestorePlan plan, Manifest newer) {
    String warning = "backup %s has writes that the salvaged disks lack".formatted(newer.id());
    if (choice.ids().contains(BackupRepository.LATEST)) {
      throw CommandFailedException.usage(
          warning,
          "In place of 'latest' name %s, or %s for the salvaged disk."
              .formatted(newer.id(), plan.ids().getFirst()));
    }
    warn.accept(warning);
  }
}
