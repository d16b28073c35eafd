package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;

/** A backup doesn't have what was written. Reading it again will not help. */
final class DamagedBackupException extends Exception {

  private static final long serialVersionUID = 1;

  private final transient BackupName name;

  DamagedBackupException(BackupName name, String what) {
    super(name.describe() + " is damaged: " + what);
    this.name = name;
  }

  /** Of the damaged backup, which may be one that the wanted increment builds on. */
  BackupName name() {
    return name;
  }

  CommandFailedException asFailure() {
    return BackupFailures.failed(
        String.valueOf(getMessage()),
        name.isIncrement()
            ? "'kv backup verify' marks it; then 'latest', --before and the next increment go around it."
            : "Keep the older backups, and check them by 'kv backup verify'.");
  }
}
