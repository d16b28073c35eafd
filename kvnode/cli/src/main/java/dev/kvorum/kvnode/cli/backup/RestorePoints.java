package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.IOException;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The points of one cluster up to a chosen one. An increment leaves some keyspaces out, so each
 * keyspace comes from the newest point that has it, back to the last full backup of all keyspaces:
 * an older one could only have a keyspace that was dropped since.
 */
final class RestorePoints {
  /** The reasons for which an increment lacks a keyspace that a full backup may have. */
  private static final Set<String> IN_BACKUPS_ONLY = Set.of("leaderless", "no-renewals");

  private final ManifestCache manifests = new ManifestCache();
  private final RestorePoint newest;

  /** The newest first. */
  private final List<BackupFolder> older;

  private final PrintStream err;

  RestorePoints(BackupRepository repository, BackupFolder chosen, PrintStream err)
      throws IOException, DamagedBackupException {
    this.err = err;
    newest = manifests.open(chosen);
    BackupName name = chosen.name();
    NavigableMap<String, BackupFolder> byId = new TreeMap<>();
    for (BackupFolder point : repository.pointsOf(name.cluster())) {
      if (point.name().id().compareTo(name.id()) < 0) {
        byId.put(point.name().id(), point);
        byId.put(point.name().base(), point.withId(point.name().base())); // it may be missing
      }
    }
    if (name.isIncrement()) {
      byId.put(name.base(), chosen.withId(name.base()));
    }
    older = List.copyOf(byId.reversed().values());
  }

  /** Those that the cluster had at the chosen point. */
  List<String> keyspaceNames() throws IOException, DamagedBackupException {
    Set<String> names = new TreeSet<>();
    first(
        point -> {
          names.addAll(point.manifest().keyspaceNames());
          point.manifest().leftOut().stream()
              .filter(
                  each -> point.manifest().isIncrement() && IN_BACKUPS_ONLY.contains(each.reason()))
              .forEach(each -> names.add(each.name()));
          return point.manifest().allKeyspaces();
        });
    return List.copyOf(names);
  }

  /** Empty if no point has the keyspace. */
  Optional<KeyspaceChain> chainOf(String keyspace) throws IOException, DamagedBackupException {
    Optional<RestorePoint> found = first(point -> point.has(keyspace));
    if (found.isEmpty()) {
      return Optional.empty();
    }
    err.println("keyspace %s: %s".formatted(keyspace, found.get().describe()));
    return Optional.of(KeyspaceChain.of(found.get(), keyspace, manifests));
  }

  /** Fails with the names that there are. */
  KeyspaceChain requireChainOf(String keyspace) throws IOException, DamagedBackupException {
    Optional<KeyspaceChain> chain = chainOf(keyspace);
    if (chain.isEmpty()) {
      throw new CommandFailedException(
          ExitCode.NOT_FOUND,
          "there is no keyspace %2$s in %1$s, nor back to the last backup of all keyspaces"
              .formatted(newest.manifest().id(), keyspace),
          "--keyspace takes " + String.join(", ", keyspaceNames()) + ".");
    }
    return chain.get();
  }

  /**
   * Never passes over the backup of an increment that it has read. A missing one fails here, and a
   * damaged one when its damaged keyspace is read.
   */
  private Optional<RestorePoint> first(Predicate<RestorePoint> isWanted)
      throws IOException, DamagedBackupException {
    if (isWanted.test(newest)) {
      return Optional.of(newest);
    }
    RestorePoint point = newest;
    Set<String> bases = new HashSet<>();
    for (BackupFolder folder : older) {
      if (point.manifest().source().equals(Manifest.CUT) && point.manifest().allKeyspaces()) {
        break;
      }
      bases.add(point.folder().name().base());
      if (bases.contains(folder.name().id()) || folder.isVerifiedOrWarn(err)) {
        point = manifests.open(folder);
        if (!point.manifest().isSalvage() && isWanted.test(point)) {
          return Optional.of(point);
        }
      }
    }
    return Optional.empty();
  }
}
