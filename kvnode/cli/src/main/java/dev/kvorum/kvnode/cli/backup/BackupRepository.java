package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * The backups in one target. Its {@link Catalog} says which files belong together.
 *
 * @param seenDamaged the points that this run has read as damaged
 */
record BackupRepository(
    String url, BackupTarget target, Optional<BackupKey> key, Set<BackupName> seenDamaged)
    implements AutoCloseable {
  /** Stands for the id of the newest verified backup or increment. */
  static final String LATEST = "latest";

  /** For a user who has named the folder of one backup, or has copied only that. */
  static final String LAYOUT =
      "A backup is a folder CLUSTER-ID/BACKUP-ID below it, with a manifest.json.";

  /** Has a file for some points of each damaged chain, so that nobody needs to read all marks. */
  static final String DAMAGED = "damaged/";

  /** Small requests that are sent at a time. */
  static final int REQUESTS_MAX = 32;

  BackupRepository(String url, BackupTarget target, Optional<BackupKey> key) {
    this(url, target, key, ConcurrentHashMap.newKeySet());
  }

  /** Work with the backups of a target. */
  interface Work {
    void run(BackupRepository repository) throws IOException, DamagedBackupException;
  }

  /** Opens a target for some work, and puts its failures into words. */
  static void use(
      String url, Optional<Path> keyFile, CommandEnvironment commandEnvironment, Work work) {
    Optional<BackupKey> key =
        keyFile.map(BackupKey::read).or(() -> BackupKey.of(commandEnvironment.environment()));
    try (var repository =
        new BackupRepository(url, BackupTargets.open(url, commandEnvironment.environment()), key)) {
      work.run(repository);
    } catch (DamagedBackupException e) {
      throw e.asFailure();
    } catch (IOException | UncheckedIOException e) {
      String cause = BackupFailures.describe(e);
      throw BackupFailures.failed(cause.startsWith(url) ? cause : url + ": " + cause, "");
    }
  }

  /** It reads each file once, so it doesn't show later changes. */
  Catalog catalog() {
    return new Catalog(url, new TargetIndex(this), Instant.now());
  }

  BackupFolder folder(BackupName name) {
    return new BackupFolder(target, key, name);
  }

  /** Fails if the target doesn't answer, or refuses this client. */
  void probe() throws IOException {
    target.list(new UUID(0, 0) + "/");
  }

  /** Also marks what builds on it: otherwise further increments follow these. */
  void markDamaged(BackupName damaged) throws IOException {
    List<BackupName> names = catalog().withDependents(damaged);
    inParallel(
        names.reversed(),
        name ->
            () -> {
              folder(name).markDamaged();
              return name;
            });
    writeNote(damaged);
    writeNote(names.getLast());
  }

  /** Returns the damaged points that are known, and makes them known to later runs. */
  List<BackupName> noteDamage(Catalog catalog, String cluster, Consumer<String> warn) {
    List<BackupName> damaged = catalog.damaged(cluster);
    try {
      for (BackupName name : damaged) {
        writeNote(name);
      }
    } catch (IOException e) {
      warn.accept("the damage can't be noted: " + BackupFailures.describe(e));
    }
    return damaged;
  }

  private void writeNote(BackupName name) throws IOException {
    String note = damageNote(name);
    if (!target.isArchived(note) && target.get(note).isEmpty()) {
      target.put(note, new byte[] {'\n'});
    }
  }

  /** Applies {@link Retention}, and deletes the notes of damage that is gone. */
  void keep(int count, Optional<Duration> keepDropped, Manifest newest, PrintStream err)
      throws IOException {
    for (List<BackupName> names :
        new Retention(catalog(), newest, keepDropped, err::println).beyond(count)) {
      String what =
          names.getLast().describe()
              + (names.size() > 1 ? " and %d increments".formatted(names.size() - 1) : "");
      List<List<String>> files = inParallel(names, name -> folder(name)::ownFiles);
      // What a link points to may belong to another backup, too.
      Optional<String> link = files.stream().flatMap(List::stream).filter(target::isLink).findAny();
      if (link.isPresent()) {
        err.println("--keep leaves %s: %s is a symbolic link".formatted(what, link.get()));
        continue;
      }
      for (int i = 0; i < names.size(); i++) {
        List<String> listed = files.get(i);
        folder(names.get(i)).delete(() -> listed);
      }
      err.println("deleted " + what);
    }
    for (BackupName noted : catalog().index().suspects(newest.cluster())) {
      RestorePoint point = folder(noted).point();
      if (!point.isDamaged() && !point.isManifestArchived()) {
        target.delete(damageNote(noted));
      }
    }
  }

  private static String damageNote(BackupName name) {
    return DAMAGED + name.cluster() + "/" + name.base() + "." + name.id();
  }

  static <T, R> List<R> inParallel(
      List<T> all, Function<T, Workers.Task<R, RuntimeException>> request) {
    return all.stream()
        .gather(Gatherers.mapConcurrent(REQUESTS_MAX, each -> unchecked(request.apply(each))))
        .toList();
  }

  static <T> T unchecked(Workers.Task<T, RuntimeException> request) {
    try {
      return request.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    target.close();
  }
}
