package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The backups in one target. A folder without a manifest is no backup (safety rule B4). */
final class BackupRepository implements AutoCloseable {

  /** Stands for the id of the newest verified backup or increment. */
  static final String LATEST = "latest";

  /** For a user who has named the folder of one backup, or has copied only that. */
  static final String LAYOUT =
      "A backup is a folder CLUSTER-ID/BACKUP-ID below it, with a manifest.json.";

  private final String url;
  private final BackupTarget target;
  private final Optional<BackupKey> key;

  BackupRepository(String url, BackupTarget target, Optional<BackupKey> key) {
    this.url = url;
    this.target = target;
    this.key = key;
  }

  /** Work with the backups of a target. */
  interface Work {
    void run(BackupRepository repository) throws IOException, DamagedBackupException;
  }

  /** Opens a target for some work, and puts its failures into words. */
  static int use(
      String url, Optional<Path> keyFile, CommandEnvironment commandEnvironment, Work work) {
    Optional<BackupKey> key =
        keyFile.map(BackupKey::read).or(() -> BackupKey.of(commandEnvironment.environment()));
    try (var repository =
        new BackupRepository(url, BackupTargets.open(url, commandEnvironment.environment()), key)) {
      work.run(repository);
      return ExitCode.OK.number();
    } catch (DamagedBackupException e) {
      throw e.asFailure();
    } catch (IOException e) {
      throw BackupFailures.failed(url + ": " + BackupFailures.describe(e), "");
    }
  }

  String url() {
    return url;
  }

  BackupFolder folder(BackupName name) {
    return new BackupFolder(target, key, name);
  }

  /** Fails if the target doesn't answer, or refuses this client. */
  void probe() throws IOException {
    target.list(new UUID(0, 0) + "/");
  }

  /** All backups, the oldest first. */
  List<BackupFolder> backups() throws IOException {
    return folders("", true);
  }

  /** Those of the clusters whose ids begin with a text. */
  private static List<BackupFolder> ofClusters(String prefix, List<BackupFolder> backups) {
    return backups.stream().filter(each -> each.name().cluster().startsWith(prefix)).toList();
  }

  /** The backups of those clusters and their increments, the oldest first. */
  List<BackupFolder> points(String clusterPrefix, List<BackupFolder> all) throws IOException {
    return withIncrements(ofClusters(clusterPrefix, all));
  }

  /** The newest verified point of the one cluster whose id begins with a text. */
  BackupFolder latestOf(String clusterPrefix, List<BackupFolder> all) throws IOException {
    List<BackupFolder> some = ofClusters(clusterPrefix, all);
    if (areOfSeveralClusters(some)) {
      Map<String, String> newest = new TreeMap<>();
      withIncrements(some).forEach(each -> newest.put(each.name().cluster(), each.name().id()));
      throw CommandFailedException.usage(
          url + " has backups of several clusters",
          newest.entrySet().stream()
              .map(each -> "%s, up to %s".formatted(each.getKey(), each.getValue()))
              .collect(Collectors.joining("; ", "Name the id of one: ", ".")));
    }
    BackupFolder found =
        latest(some)
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        ExitCode.NOT_FOUND,
                        url
                            + " has no verified backup"
                            + (clusterPrefix.isEmpty() ? "" : " of cluster " + clusterPrefix),
                        ""));
    if (found.readableManifest().filter(Manifest::isSalvage).isPresent()) {
      throw CommandFailedException.usage(
          "the latest backup, %s, is of a salvaged disk, which may lack writes"
              .formatted(found.name().id()),
          "Name the id of a backup.");
    }
    return found;
  }

  private static boolean areOfSeveralClusters(List<BackupFolder> backups) {
    return backups.stream().map(each -> each.name().cluster()).distinct().count() > 1;
  }

  List<BackupFolder> backupsOf(String cluster) throws IOException {
    return folders(cluster + "/", true);
  }

  /** The increments of a backup, or of the same one as an increment; the oldest first. */
  List<BackupFolder> incrementsOf(BackupName backup) throws IOException {
    return folders(backup.incrementsFolder() + "/", true);
  }

  /** The backups of a cluster and their increments, the oldest first. */
  List<BackupFolder> pointsOf(String cluster) throws IOException {
    return withIncrements(backupsOf(cluster));
  }

  /**
   * Increments of a backup before the oldest one wait for their deletion. All others count even if
   * their backup is missing: otherwise a restore takes a much older point without a word.
   */
  private List<BackupFolder> withIncrements(List<BackupFolder> backups) throws IOException {
    Map<String, String> oldestByCluster = new TreeMap<>();
    backups.forEach(each -> oldestByCluster.putIfAbsent(each.name().cluster(), each.name().id()));
    List<BackupFolder> points = new ArrayList<>(backups);
    for (Map.Entry<String, String> oldest : oldestByCluster.entrySet()) {
      folders(incrementsFolder(oldest.getKey()), true).stream()
          .filter(each -> each.name().base().compareTo(oldest.getValue()) >= 0)
          .forEach(points::add);
    }
    points.sort(Comparator.comparing(each -> each.name().id()));
    return points;
  }

  /** The folder of an increment, and whether it has a manifest. */
  record ListedIncrement(BackupFolder folder, boolean isFinished) {}

  /** All of a cluster, also unfinished ones and those whose backup is gone. */
  List<ListedIncrement> allIncrementsOf(String cluster) throws IOException {
    Set<String> paths = Set.copyOf(target.list(incrementsFolder(cluster)));
    return folders(paths, _ -> true).stream()
        .map(
            each ->
                new ListedIncrement(each, paths.contains(each.name().path(BackupFolder.MANIFEST))))
        .toList();
  }

  private static String incrementsFolder(String cluster) {
    return BackupTarget.INCREMENTS + "/" + cluster + "/";
  }

  /** The folders of a cluster that have no manifest. */
  List<BackupFolder> unfinishedOf(String cluster) throws IOException {
    return folders(cluster + "/", false);
  }

  private List<BackupFolder> folders(String below, boolean withManifest) throws IOException {
    Set<String> paths = Set.copyOf(target.list(below));
    return folders(
        paths,
        name ->
            name.isIncrement() == below.startsWith(BackupTarget.INCREMENTS)
                && paths.contains(name.path(BackupFolder.MANIFEST)) == withManifest);
  }

  private List<BackupFolder> folders(Collection<String> paths, Predicate<BackupName> isWanted) {
    return paths.stream()
        .flatMap(path -> BackupName.ofFile(path).stream())
        .distinct()
        .filter(isWanted)
        .sorted(Comparator.comparing(BackupName::id))
        .map(this::folder)
        .toList();
  }

  /**
   * @param id or {@link #LATEST}
   */
  BackupFolder find(String id) throws IOException {
    List<BackupFolder> all = backups();
    Optional<BackupFolder> found = id.equals(LATEST) ? latest(all) : withId(id, all);
    return found.orElseThrow(
        () ->
            new CommandFailedException(
                ExitCode.NOT_FOUND,
                "%s has no %s"
                    .formatted(url, id.equals(LATEST) ? "verified backup" : "backup " + id),
                all.isEmpty() ? LAYOUT : "'kv backup list' shows what it has."));
  }

  boolean has(String id) throws IOException {
    return withId(id, backups()).isPresent();
  }

  private Optional<BackupFolder> withId(String id, List<BackupFolder> backups) throws IOException {
    Predicate<BackupFolder> hasId = each -> each.name().id().equals(id);
    Optional<BackupFolder> backup = backups.stream().filter(hasId).findFirst();
    return backup.isPresent()
        ? backup
        : folders(BackupTarget.INCREMENTS + "/", true).stream().filter(hasId).findFirst();
  }

  static Optional<BackupFolder> firstVerified(List<BackupFolder> points) throws IOException {
    for (BackupFolder point : points) {
      if (point.isVerified()) {
        return Optional.of(point);
      }
    }
    return Optional.empty();
  }

  /** Of several clusters the newest backup may be that of the empty one that is to be restored. */
  private Optional<BackupFolder> latest(List<BackupFolder> all) throws IOException {
    if (areOfSeveralClusters(all)) {
      throw CommandFailedException.usage(
          url + " has backups of several clusters, so 'latest' may be the wrong one",
          "Name one of the ids that 'kv backup list' shows.");
    }
    Optional<BackupFolder> found = firstVerified(withIncrements(all).reversed());
    refuseBrokenLinks(
        link -> found.stream().map(BackupFolder::name).allMatch(link::mayHidePointAfter));
    return found;
  }

  void refuseBrokenLinks(Predicate<BrokenLink> mayHideWantedPoint) throws IOException {
    Optional<BrokenLink> link = brokenLinks().stream().filter(mayHideWantedPoint).findFirst();
    if (link.isPresent()) {
      throw BackupFailures.failed(
          url + ": " + link.get().describe(),
          "It may have a newer backup: mount its disk, remove the link, or name an id.");
    }
  }

  List<BrokenLink> brokenLinks() throws IOException {
    return Stream.of(unmountedBackups(), target.brokenLinks(BackupTarget.INCREMENTS + "/"))
        .flatMap(List::stream)
        .map(BrokenLink::new)
        .toList();
  }

  /** The paths of the broken links that are not within the folder of increments. */
  List<String> unmountedBackups() throws IOException {
    return target.brokenLinks("");
  }

  /**
   * Fails if there are several salvaged disks: the one that was salvaged last may be the furthest
   * behind.
   */
  void checkOneSalvage() throws IOException {
    List<String> ids = new ArrayList<>();
    for (BackupFolder backup : backups()) {
      if (backup.readableManifest().filter(Manifest::isSalvage).isPresent()) {
        ids.add(backup.name().id());
      }
    }
    if (ids.size() > 1) {
      throw CommandFailedException.usage(
          url + " has several salvaged disks, and 'latest' would take only one of them",
          "Name all in its place: " + String.join(" ", ids));
    }
  }

  /** The newest verified backup that a running cluster has made of a keyspace. */
  Optional<Manifest> newestCut(String cluster, String keyspace) throws IOException {
    for (BackupFolder backup : backupsOf(cluster).reversed()) {
      Optional<Manifest> cut =
          backup
              .readableManifest()
              .filter(each -> !each.isSalvage() && each.keyspaceNames().contains(keyspace));
      if (cut.isPresent() && backup.isVerified()) {
        return cut;
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    target.close();
  }
}
