package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;

/** A backup doesn't have what was written. Reading it again will not help. */
final class DamagedBackupException extends Exception {

  private static final long serialVersionUID = 1;

  DamagedBackupException(BackupName backup, String what) {
    super("backup " + backup.id() + " is damaged: " + what);
  }

  CommandFailedException asFailure() {
    return BackupFailures.failed(
        String.valueOf(getMessage()),
        "Keep the older backups, and check them by 'kv backup verify'.");
  }
}
