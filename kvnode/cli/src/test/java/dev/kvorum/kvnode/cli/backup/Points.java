package dev.kvorum.kvnode.cli.backup;

import java.util.Comparator;
import java.util.List;

/** Looks at a repository as it is now. */
final class Points {
  private Points() {}

  static PointChoice choice(BackupRepository repository) {
    return new PointChoice(repository.catalog(), _ -> {});
  }

  static BackupFolder find(BackupRepository repository, String id) {
    return choice(repository).named(id).chosen().folder();
  }

  static void delete(BackupRepository repository, String id) throws Exception {
    BackupFolder folder = find(repository, id);
    folder.delete(folder::ownFiles);
  }

  static KeyspaceSources at(BackupRepository repository, BackupFolder chosen) throws Exception {
    return new KeyspaceSources(choice(repository), chosen.point(), chosen.point(), true);
  }

  /** The oldest first. */
  static List<BackupFolder> backups(BackupRepository repository) {
    Catalog catalog = repository.catalog();
    return catalog.clusters("").stream()
        .flatMap(catalog::backups)
        .sorted(Comparator.comparing(RestorePoint::id))
        .map(RestorePoint::folder)
        .toList();
  }

  /** Also unfinished ones. */
  static List<BackupName> all(BackupRepository repository) {
    return repository.catalog().between(FixedCut.CLUSTER, "", BackupTarget.END);
  }
}
