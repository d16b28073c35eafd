package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Reads each manifest once: the chains of all keyspaces have the same links. */
final class ManifestCache {
  private final Map<BackupName, RestorePoint> read = new HashMap<>();

  RestorePoint open(BackupFolder folder) throws IOException, DamagedBackupException {
    RestorePoint point = read.get(folder.name());
    if (point == null) {
      point = RestorePoint.open(folder);
      read.put(folder.name(), point);
    }
    return point;
  }
}
