package dev.kvorum.kvnode.cli.backup;

import java.time.Instant;
import java.util.Optional;

/** A symbolic link in the place of a folder of the target, as to a disk that is not mounted. */
record BrokenLink(String path) {

  /** Whether it may hide a point that is newer than the chosen one. */
  boolean mayHidePointAfter(BackupName chosen) {
    return path.equals(chosen.incrementsFolder())
        || id().map(id -> id.compareTo(chosen.id()) > 0).orElse(true);
  }

  boolean mayHidePointBefore(Instant time) {
    return id().map(id -> BackupName.isBefore(id, time)).orElse(true);
  }

  /** Of its oldest point; empty for the folder of a cluster, or of all increments. */
  private Optional<String> id() {
    return Optional.of(path.substring(path.lastIndexOf('/') + 1)).filter(BackupName::isId);
  }

  String describe() {
    return path + " is a symbolic link to a folder that doesn't exist";
  }
}
