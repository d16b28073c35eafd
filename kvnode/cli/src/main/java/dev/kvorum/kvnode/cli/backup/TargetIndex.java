package dev.kvorum.kvnode.cli.backup;

import static dev.kvorum.kvnode.cli.backup.BackupRepository.inParallel;
import static dev.kvorum.kvnode.cli.backup.BackupRepository.unchecked;

import java.lang.ref.SoftReference;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Reads what a {@link Catalog} asks for, and remembers it. Throws {@link
 * java.io.UncheckedIOException}.
 */
final class TargetIndex implements Catalog.Index {
  private static final int BATCH_MAX = 8 * BackupRepository.REQUESTS_MAX;

  private final BackupRepository repository;
  private final Map<List<String>, List<String>> listings = new ConcurrentHashMap<>();
  private final Set<String> brokenLinks = new ConcurrentSkipListSet<>();

  /** A month of manifests may not fit into the heap. */
  private final Map<BackupName, SoftReference<RestorePoint>> points = new ConcurrentHashMap<>();

  TargetIndex(BackupRepository repository) {
    this.repository = repository;
  }

  @Override
  public List<String> clusters() {
    return folders("").filter(BackupName::isCluster).toList();
  }

  @Override
  public List<BackupName> backups(String cluster) {
    return folders(cluster + "/")
        .filter(BackupName::isId)
        .map(id -> new BackupName(cluster, id))
        .toList();
  }

  /** Both among the full backups and among the increments. */
  private Stream<String> folders(String below) {
    return Stream.of(below, BackupName.INCREMENTS + below)
        .flatMap(
            folder ->
                listing(
                        List.of(folder),
                        () ->
                            repository.target().folders(folder).stream()
                                .map(name -> folder + name)
                                .toList())
                    .stream()
                    .map(path -> path.substring(folder.length())))
        .distinct()
        .sorted(Comparator.reverseOrder());
  }

  @Override
  public List<String> incrementFiles(List<BackupName> backups, String from, String to) {
    List<String> folders = backups.stream().map(each -> each.incrementsFolder() + "/").toList();
    return inParallel(folders, folder -> () -> files(folder, from, to)).stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<String> files(String folder, String from, String to) {
    BackupTarget target = repository.target();
    if (target.listsWholeFolders()) {
      List<String> all = listing(List.of(folder, "", BackupTarget.END), () -> target.list(folder));
      return BackupTarget.inRange(all, folder, from, to);
    }
    return listing(List.of(folder, from, to), () -> target.list(folder, from, to));
  }

  private List<String> listing(
      List<String> key, Workers.Task<List<String>, RuntimeException> request) {
    List<String> paths = listings.get(key);
    if (paths == null) {
      paths = unchecked(request);
      listings.put(key, paths);
      paths.stream()
          .filter(BackupName::isFolder)
          .filter(repository.target()::isBrokenLink)
          .forEach(brokenLinks::add);
    }
    return paths;
  }

  @Override
  public boolean hasFiles(BackupName name) {
    return !unchecked(repository.folder(name)::ownFiles).isEmpty();
  }

  @Override
  public RestorePoint point(BackupName name) {
    RestorePoint point = points.getOrDefault(name, new SoftReference<>(null)).get();
    if (point == null) {
      point = unchecked(repository.folder(name)::point);
      points.put(name, new SoftReference<>(point));
      if (point.isDamaged()) {
        repository.seenDamaged().add(name);
      }
    }
    return point;
  }

  /** In batches that double, as most searches end at the first. */
  @Override
  public Stream<RestorePoint> points(List<BackupName> names) {
    IntUnaryOperator end = from -> Math.min(from + Math.min(from + 1, BATCH_MAX), names.size());
    return Stream.iterate(0, from -> from < names.size(), end::applyAsInt)
        .map(from -> names.subList(from, end.applyAsInt(from)))
        .flatMap(batch -> inParallel(batch, name -> () -> point(name)).stream());
  }

  @Override
  public List<BackupName> archived(List<BackupName> names) {
    return inParallel(names, name -> () -> Optional.of(name).filter(this::isArchived)).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private boolean isArchived(BackupName name) {
    RestorePoint point = point(name);
    return point.isManifestArchived()
        || point.matches(manifest -> unchecked(() -> point.folder().hasArchivedParts(manifest)));
  }

  @Override
  public List<BackupName> suspects(String cluster) {
    Stream<BackupName> noted =
        files(BackupRepository.DAMAGED + cluster + "/", "", BackupTarget.END).stream()
            .map(path -> path.split("[/.]", -1))
            .filter(
                words ->
                    words.length == 4 && BackupName.isId(words[2]) && BackupName.isId(words[3]))
            .map(words -> new BackupName(cluster, words[3], words[2]));
    return Catalog.newestFirst(
        Stream.concat(
            noted,
            repository.seenDamaged().stream().filter(name -> name.cluster().equals(cluster))));
  }

  @Override
  public List<BrokenLink> brokenLinks() {
    Stream<String> top = Stream.of("increments").filter(repository.target()::isBrokenLink);
    return Stream.concat(top, brokenLinks.stream()).map(BrokenLink::new).toList();
  }
}
