package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;

/** A backup or an increment whose manifest is read. */
record RestorePoint(BackupFolder folder, Manifest manifest) {
  static RestorePoint open(BackupFolder folder) throws IOException, DamagedBackupException {
    return new RestorePoint(folder, folder.readManifest().manifest());
  }

  boolean has(String keyspace) {
    return manifest.keyspaceNames().contains(keyspace);
  }

  /** As {@code increment 20261229T140200Z-5f0c is of 2026-12-29T14:02:00Z}. */
  String describe() {
    return "%s %s is of %s"
        .formatted(manifest.kind(), manifest.id(), BackupSummary.time(manifest.atMillis()));
  }
}
