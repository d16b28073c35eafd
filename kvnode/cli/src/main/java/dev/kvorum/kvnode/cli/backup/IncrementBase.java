package dev.kvorum.kvnode.cli.backup;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The full backup that the next increment belongs to, and its increments so far. They are listed
 * before the cut is made, so each of them is older than it, whatever the clocks say. Pure.
 */
record IncrementBase(Catalog catalog, BackupName backup, List<BackupName> increments) {
  /**
   * The newest verified backup of a cluster that is of all keyspaces, or has the named ones. There
   * is none if that backup is archived, because a new increment must be restorable at once. An
   * older backup is no substitute: {@link Catalog} doesn't look for new increments there. Without a
   * key, the result is empty if an encrypted backup is newer than the suitable one.
   *
   * @param keyspaces none for all
   */
  static Optional<IncrementBase> find(
      Catalog catalog, String cluster, List<String> keyspaces, Optional<BackupKey> key)
      throws DamagedBackupException {
    Optional<RestorePoint> found =
        catalog
            .backups(cluster)
            .filter(each -> !catalog.isFuture(each.name()))
            .filter(
                each ->
                    key.isEmpty() && each.isEncrypted()
                        || each.mayBeVerified()
                            && (each.isManifestArchived()
                                || each.matches(manifest -> manifest.covers(keyspaces))))
            .findFirst();
    if (found.isEmpty()
        || found.get().needsAnotherKey()
        || catalog.isArchived(found.get().name())) {
      return Optional.empty();
    }
    BackupName backup = found.get().opened().name();
    List<BackupName> increments =
        catalog.finishedIncrements(backup).stream()
            .filter(name -> !catalog.isFuture(name))
            .toList();
    // A lifecycle rule for increments alone archives the oldest one first.
    return !increments.isEmpty() && catalog.isArchived(increments.getLast())
        ? Optional.empty()
        : Optional.of(new IncrementBase(catalog, backup, increments));
  }

  /**
   * The newest verified point that has a keyspace (safety rule H6). Its chain is checked only if
   * the number of increments before it has changed.
   */
  Optional<RestorePoint> parentOf(String keyspace) throws DamagedBackupException {
    Optional<RestorePoint> found =
        catalog
            .points(Stream.concat(increments.stream(), Stream.of(backup)).toList())
            .filter(each -> each.isVerified() && each.has(keyspace))
            .findFirst();
    if (found.isPresent()) {
      RestorePoint parent = found.get();
      long earlier =
          increments.stream().filter(each -> each.id().compareTo(parent.id()) < 0).count();
      if (earlier != parent.manifest().contents(keyspace).chain().earlier()) {
        var _ = catalog.chain(parent, keyspace);
      }
    }
    return found;
  }
}
