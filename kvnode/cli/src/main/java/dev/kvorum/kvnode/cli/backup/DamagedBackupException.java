package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;

/** A backup doesn't have what was written. Reading it again will not help. */
final class DamagedBackupException extends Exception {

  private static final long serialVersionUID = 1;

  private final String id;
  private final boolean isIncrement;

  DamagedBackupException(BackupName backup, String what) {
    super((backup.isIncrement() ? "increment " : "backup ") + backup.id() + " is damaged: " + what);
    id = backup.id();
    isIncrement = backup.isIncrement();
  }

  /** Of the damaged backup, which may be one that the wanted increment builds on. */
  String id() {
    return id;
  }

  CommandFailedException asFailure() {
    return BackupFailures.failed(
        String.valueOf(getMessage()),
        isIncrement
            ? "Once 'kv backup verify latest' has marked it, 'latest', --before and the next increment go around it."
            : "Keep the older backups, and check them by 'kv backup verify'.");
  }
}
