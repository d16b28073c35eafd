package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The option {@code --plain}. Without it, a job that has lost its key fails, and writes no rows in
 * the clear beside its encrypted backups.
 */
final class PlainOption {

  @Option(
      names = "--plain",
      description =
          "Write without a key although the newest backup of this cluster there is encrypted. Default: refuse that, with exit code 8.")
  private boolean isGiven;

  boolean isGiven() {
    return isGiven;
  }

  /**
   * If {@code --plain} stayed in a job that has a key, a later loss of that key would go unnoticed.
   */
  void refuseBesideKey(BackupRepository repository) {
    if (isGiven && repository.key().isPresent()) {
      throw CommandFailedException.usage(
          "a plain backup is asked for, but there is a key too",
          "Remove --plain (on Kubernetes spec.backup.plain), or else --key-file and KV_BACKUP_KEY.");
    }
  }

  /** As {@link #check}, and closes the source if that fails. */
  CutSource checked(CutSource source, BackupRepository repository, List<String> keyspaces) {
    try {
      check(repository.catalog(), repository.key(), source.cut().cluster(), keyspaces);
      return source;
    } catch (RuntimeException e) {
      source.close();
      throw e;
    }
  }

  /**
   * Fails if the key is missing.
   *
   * @param keyspaces those that will be written; none for all
   */
  void check(Catalog catalog, Optional<BackupKey> key, String cluster, List<String> keyspaces) {
    if (isGiven || key.isPresent()) {
      return;
    }
    // A plain backup of other keyspaces, or one with a wrong date, doesn't show that the user has
    // given encryption up.
    Optional<RestorePoint> encrypted =
        catalog
            .backups(cluster)
            .filter(
                each ->
                    each.isEncrypted()
                        || !catalog.isFuture(each.name())
                            && each.matches(manifest -> manifest.covers(keyspaces)))
            .findFirst()
            .filter(RestorePoint::isEncrypted);
    if (encrypted.isPresent()) {
      throw new CommandFailedException(
          ExitCode.REFUSED,
          "no backup was made, because there is no key, and backup %s of this cluster is encrypted"
              .formatted(encrypted.get().id()),
          "Give the key as --key-file or KV_BACKUP_KEY. To write without encryption, add --plain;"
              + " for scheduled backups on Kubernetes, set spec.backup.plain.");
    }
  }
}
