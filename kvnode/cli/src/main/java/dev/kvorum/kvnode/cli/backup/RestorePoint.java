package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the manifest and the mark of a backup or an increment say.
 *
 * @param sha256 of the manifest's file; empty if there is none
 * @param problem why the manifest isn't readable: damage, an archive class, another key or a newer
 *     format
 */
record RestorePoint(
    BackupFolder folder,
    JsonNode mark,
    String sha256,
    boolean isEncrypted,
    Optional<Manifest> readable,
    Optional<Exception> problem) {

  static final String ARCHIVED = "archived";

  BackupName name() {
    return folder.name();
  }

  String id() {
    return name().id();
  }

  /** False for the parts of a run that is under way or was killed (safety rule B4). */
  boolean exists() {
    return !sha256.isEmpty() || !mark.isEmpty() || isManifestArchived();
  }

  /** By its mark, so as of the last time that all of it was read. */
  boolean isVerified() {
    return !sha256.isEmpty() && mark.has("manifestSha256") && !mark.has("damaged");
  }

  /** An archived point may be verified, although its mark can't be read now. */
  boolean mayBeVerified() {
    return isVerified() || isManifestArchived() && !isDamaged();
  }

  /**
   * Whether its manifest or its mark is archived. {@link Catalog#isArchived} also looks at its
   * parts.
   */
  boolean isManifestArchived() {
    return problem.filter(ArchivedException.class::isInstance).isPresent();
  }

  boolean isDamaged() {
    return mark.has("damaged") || exists() && isManifestLost();
  }

  boolean isManifestLost() {
    return problem.filter(DamagedBackupException.class::isInstance).isPresent();
  }

  /** Or a newer kv. */
  boolean needsAnotherKey() {
    return problem.filter(CommandFailedException.class::isInstance).isPresent();
  }

  String state() {
    if (isDamaged()) {
      return "damaged";
    }
    return isManifestArchived() ? ARCHIVED : isVerified() ? "verified" : "unverified";
  }

  /** Fails unless it is readable. */
  RestorePoint opened() throws DamagedBackupException {
    if (problem.isEmpty()) {
      return this;
    }
    if (problem.get() instanceof DamagedBackupException damage) {
      throw damage;
    }
    if (problem.get() instanceof ArchivedException archived) {
      throw new UncheckedIOException(archived);
    }
    throw (CommandFailedException) problem.get();
  }

  Manifest manifest() {
    return readable.orElseThrow();
  }

  boolean matches(Predicate<Manifest> test) {
    return readable.filter(test).isPresent();
  }

  boolean has(String keyspace) {
    return matches(manifest -> manifest.keyspaceNames().contains(keyspace));
  }

  String whyItLacks(Cut.LeftOut keyspace) {
    return "%s lacks it (%s)".formatted(name().describe(), keyspace.reason());
  }

  String describe() {
    return name().describe() + " is of " + name().time();
  }
}
