package dev.kvorum.kvnode.cli.backup;

import static dev.kvorum.kvnode.cli.backup.BackupTarget.END;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says which points a repository has, and what builds on what. {@link PointChoice}, {@link
 * KeyspaceSources} and {@link Retention} add the rules for choosing, restoring and deleting. All
 * answers are functions of the index and the time, and have the newest point first.
 */
record Catalog(String url, Index index, Instant now) {
  /** As much as S3 allows between its clock and a client's. */
  static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(15);

  private static final Duration FIRST_WINDOW = Duration.ofHours(1);
  private static final int DAMAGED_MAX = 10;

  /** The names, manifests and marks in a repository. It is asked for as few as possible. */
  interface Index {
    List<String> clusters();

    /** Also unfinished ones, and those of which only increments are left. */
    List<BackupName> backups(String cluster);

    /** The paths in those increments of some backups whose ids are in a range. */
    List<String> incrementFiles(List<BackupName> backups, String from, String to);

    /** Whether its folder has any file that kv has written. */
    boolean hasFiles(BackupName name);

    RestorePoint point(BackupName name);

    Stream<RestorePoint> points(List<BackupName> names);

    /** Those of some points whose mark, manifest or parts are in an archive class. */
    List<BackupName> archived(List<BackupName> names);

    /** The points that were noted as damaged, or were read so. */
    List<BackupName> suspects(String cluster);

    /** Those in the folders that were listed so far. */
    List<BrokenLink> brokenLinks();
  }

  /** Those whose ids begin with a text. Beside others, one without a full backup doesn't count. */
  List<String> clusters(String prefix) {
    List<String> all = index.clusters().stream().filter(id -> id.startsWith(prefix)).toList();
    return all.stream().filter(id -> all.size() == 1 || backups(id).findAny().isPresent()).toList();
  }

  Stream<RestorePoint> backups(String cluster) {
    return points(index.backups(cluster));
  }

  Stream<RestorePoint> points(List<BackupName> names) {
    return index.points(names).filter(RestorePoint::exists);
  }

  /** Also unfinished ones. */
  List<BackupName> increments(BackupName backup) {
    return names(index.incrementFiles(List.of(backup), "", END).stream());
  }

  List<BackupName> incrementsBefore(BackupName point) {
    return names(index.incrementFiles(List.of(point), "", point.id()).stream());
  }

  List<BackupName> finishedIncrements(BackupName backup) {
    return names(
        index.incrementFiles(List.of(backup), "", END).stream()
            .filter(path -> path.endsWith(BackupFolder.MANIFEST)));
  }

  List<BackupName> unfinishedIncrements(String cluster, String from, String to) {
    List<String> files = incrementFilesBetween(cluster, from, to);
    Set<BackupName> existing =
        Set.copyOf(names(files.stream().filter(path -> path.endsWith(".json"))));
    return names(files.stream()).stream().filter(name -> !existing.contains(name)).toList();
  }

  /** The backups and increments whose ids are in a range, also unfinished ones. */
  List<BackupName> between(String cluster, String from, String to) {
    Stream<BackupName> backups =
        index.backups(cluster).stream()
            .filter(name -> name.id().compareTo(from) >= 0 && name.id().compareTo(to) < 0);
    List<String> files = incrementFilesBetween(cluster, from, to);
    return newestFirst(Stream.concat(backups, names(files.stream()).stream()));
  }

  /**
   * Once a backup of all keyspaces is verified, no increment follows an older one. Clocks may
   * differ, so this goes one backup further in both directions.
   */
  private List<String> incrementFilesBetween(String cluster, String from, String to) {
    List<BackupName> all = index.backups(cluster);
    long later = all.stream().filter(name -> name.id().compareTo(to) >= 0).count();
    List<BackupName> earlier = all.stream().filter(name -> name.id().compareTo(from) < 0).toList();
    String oldest =
        points(earlier)
            .filter(each -> each.isVerified() && each.matches(Manifest::isCutOfAllKeyspaces))
            .filter(
                each -> each.mark().path("at").asText().replaceAll("[-:]", "").compareTo(from) < 0)
            .skip(1)
            .map(RestorePoint::id)
            .findFirst()
            .orElse("");
    List<BackupName> bases =
        newestFirst(
            Stream.concat(
                all.stream().filter(this::isFuture),
                all.stream()
                    .skip(Math.max(0, later - 1))
                    .filter(name -> name.id().compareTo(oldest) >= 0)));
    return index.incrementFiles(bases, from, to);
  }

  /** The first point that passes a test, going back in growing windows from an id or a moment. */
  Optional<RestorePoint> search(
      String cluster,
      String before,
      Predicate<BackupName> shouldRead,
      Predicate<RestorePoint> test) {
    String to = before;
    Duration window = FIRST_WINDOW;
    while (!to.isEmpty()) {
      String from = windowStart(cluster, to, window);
      Optional<RestorePoint> found =
          index
              .points(between(cluster, from, to).stream().filter(shouldRead).toList())
              .filter(test)
              .findFirst();
      if (found.isPresent()) {
        return found;
      }
      window = BackupName.isId(from) ? window : window.multipliedBy(8);
      to = from;
    }
    return Optional.empty();
  }

  /** A window goes back no further than to a full backup. */
  private String windowStart(String cluster, String to, Duration window) {
    Instant start = (to.equals(END) ? now : BackupName.time(to)).minus(window);
    return index.backups(cluster).stream()
        .filter(name -> name.id().compareTo(to) < 0)
        .findFirst()
        .map(name -> name.isBefore(start) ? BackupName.moment(start) : name.id())
        .orElse("");
  }

  Optional<RestorePoint> withId(String id) {
    // Most likely it is the last backup up to that id, or one of its increments.
    return points(
            newestFirst(index.clusters().stream().flatMap(each -> index.backups(each).stream()))
                .stream()
                .filter(_ -> BackupName.isId(id))
                .sorted(Comparator.comparing(backup -> backup.id().compareTo(id) > 0))
                .map(backup -> backup.withId(id))
                .toList())
        .findFirst();
  }

  boolean isArchived(BackupName name) {
    return !index.archived(List.of(name)).isEmpty();
  }

  boolean isFuture(BackupName name) {
    return !name.isBefore(now.plus(CLOCK_SKEW_MAX));
  }

  /** A backup from the future, or such an increment of the last two backups. */
  Optional<RestorePoint> fromTheFuture(String cluster) {
    List<BackupName> backups = index.backups(cluster);
    List<String> files =
        index.incrementFiles(
            backups.stream().limit(2).toList(), BackupName.moment(now.plus(CLOCK_SKEW_MAX)), END);
    return points(
            Stream.concat(backups.stream().filter(this::isFuture), names(files.stream()).stream())
                .toList())
        .findFirst();
  }

  /** Looks only at the newest and the oldest backups: retention leaves those with another key. */
  boolean hasEncrypted(String cluster) {
    return Stream.of(index.backups(cluster), index.backups(cluster).reversed())
        .anyMatch(
            names ->
                points(names)
                    .filter(each -> !each.isManifestArchived())
                    .limit(3)
                    .anyMatch(RestorePoint::isEncrypted));
  }

  /** The newest of the points that are known to be damaged. */
  List<BackupName> damaged(String cluster) {
    return points(index.suspects(cluster))
        .filter(RestorePoint::isDamaged)
        .map(RestorePoint::name)
        .limit(DAMAGED_MAX)
        .toList();
  }

  /**
   * Goes through points from the oldest on. One whose parent is damaged or missing is damaged, and
   * one whose parent is archived is archived.
   */
  void forEachWithState(List<BackupName> names, BiConsumer<RestorePoint, String> action) {
    Set<String> damaged = new HashSet<>();
    Set<String> archived = new HashSet<>();
    index
        .archived(newestFirst(names.stream().flatMap(name -> Stream.of(name, name.full()))))
        .forEach(name -> archived.add(name.id()));
    points(names)
        .forEach(
            point -> {
              Predicate<String> isLost =
                  id ->
                      damaged.contains(id) || index.point(point.name().withId(id)).isManifestLost();
              if (point.isDamaged()
                  || point.matches(manifest -> manifest.parents().anyMatch(isLost))) {
                damaged.add(point.id());
              }
              if (point.matches(manifest -> manifest.parents().anyMatch(archived::contains))) {
                archived.add(point.id());
              }
              String state = archived.contains(point.id()) ? RestorePoint.ARCHIVED : point.state();
              action.accept(point, damaged.contains(point.id()) ? "damaged" : state);
            });
  }

  /** A point, and after it the increments that build on it. */
  List<BackupName> withDependents(BackupName root) {
    Map<String, Set<BackupName>> children = new HashMap<>();
    points(increments(root))
        .forEach(
            child ->
                child.readable().stream()
                    .flatMap(Manifest::parents)
                    .forEach(
                        id ->
                            children.computeIfAbsent(id, _ -> new HashSet<>()).add(child.name())));
    List<BackupName> found = new ArrayList<>(List.of(root));
    for (int i = 0; i < found.size(); i++) {
      found.addAll(Objects.requireNonNullElse(children.remove(found.get(i).id()), Set.of()));
    }
    return found.stream().distinct().toList();
  }

  /** Fails unless all links have their manifest, and are of the same keyspace (safety rule H6). */
  KeyspaceChain chain(RestorePoint newest, String keyspace) throws DamagedBackupException {
    Manifest.Contents last = newest.opened().manifest().contents(keyspace);
    long changedRows = last.chain().rows();
    List<RestorePoint> links = new ArrayList<>(List.of(newest));
    List<BackupName> older = last.chain().isWhole() ? List.of() : incrementsBefore(newest.name());
    Iterator<RestorePoint> readAhead = index.points(older).iterator();
    for (String read = END; !last.chain().isWhole(); ) {
      while (read.compareTo(last.chain().parent()) > 0 && readAhead.hasNext()) {
        read = readAhead.next().id();
      }
      RestorePoint parent = index.point(newest.name().withId(last.chain().parent())).opened();
      if (!parent.has(keyspace) || !last.follows(parent.manifest().contents(keyspace))) {
        throw new DamagedBackupException(
            links.getLast().name(),
            "its keyspace %s doesn't follow that of %s".formatted(keyspace, parent.id()));
      }
      links.add(parent);
      last = parent.manifest().contents(keyspace);
    }
    return new KeyspaceChain(keyspace, links, last.rows() + changedRows);
  }

  private static List<BackupName> names(Stream<String> paths) {
    return newestFirst(paths.flatMap(path -> BackupName.ofFile(path).stream()));
  }

  static List<BackupName> newestFirst(Stream<BackupName> names) {
    return names.distinct().sorted(Comparator.comparing(BackupName::id).reversed()).toList();
  }
}
