package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The full backup that the next increment belongs to, and its increments so far. They are listed
 * before the cut is made, so each of them is older than it, whatever the clocks say.
 *
 * @param increments the oldest first
 */
record IncrementBase(BackupFolder backup, List<BackupFolder> increments) {
  /**
   * The newest verified backup of a cluster that is of all keyspaces, or has the named ones.
   *
   * @param keyspaces none for all
   */
  static Optional<IncrementBase> find(
      BackupRepository repository, String cluster, List<String> keyspaces) throws IOException {
    for (BackupFolder backup : repository.backupsOf(cluster).reversed()) {
      if (backup.verifiedManifest().filter(manifest -> covers(manifest, keyspaces)).isPresent()) {
        return Optional.of(new IncrementBase(backup, repository.incrementsOf(backup.name())));
      }
    }
    return Optional.empty();
  }

  private static boolean covers(Manifest manifest, List<String> keyspaces) {
    return !manifest.isSalvage()
        && (manifest.allKeyspaces()
            || !keyspaces.isEmpty() && manifest.keyspaceNames().containsAll(keyspaces));
  }

  /** Gives each keyspace of a cut its parent, or says why it is written whole. */
  void link(IncrementCut cut, PrintStream err) throws IOException {
    for (CutKeyspace keyspace : cut.cut().keyspaces()) {
      Optional<RestorePoint> parent = parentOf(keyspace.name());
      Optional<String> obstacle =
          parent.isEmpty()
              ? Optional.of("backup %s doesn't have it".formatted(backup.name().id()))
              : missingLink(parent.get(), keyspace.name())
                  .or(() -> cut.follow(parent.get(), keyspace, increments.size()));
      obstacle.ifPresent(
          why -> err.println("keyspace %s is written whole: %s".formatted(keyspace.name(), why)));
    }
  }

  /** The newest verified point that has a keyspace (safety rule H6). */
  private Optional<RestorePoint> parentOf(String keyspace) throws IOException {
    for (BackupFolder folder :
        Stream.concat(increments.reversed().stream(), Stream.of(backup)).toList()) {
      Optional<RestorePoint> point =
          folder
              .verifiedManifest()
              .map(manifest -> new RestorePoint(folder, manifest))
              .filter(each -> each.has(keyspace));
      if (point.isPresent()) {
        return point;
      }
    }
    return Optional.empty();
  }

  /**
   * Reads the manifests of the chain only if the number of increments before the parent has
   * changed.
   */
  private Optional<String> missingLink(RestorePoint parent, String keyspace) throws IOException {
    long earlier =
        increments.stream()
            .filter(each -> each.name().id().compareTo(parent.manifest().id()) < 0)
            .count();
    if (earlier == parent.manifest().contents(keyspace).chain().earlier()) {
      return Optional.empty();
    }
    try {
      KeyspaceChain.of(parent, keyspace, new ManifestCache());
      return Optional.empty();
    } catch (DamagedBackupException e) {
      return Optional.ofNullable(e.getMessage());
    }
  }
}
