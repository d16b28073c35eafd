package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.io.PrintStream;

/** Writes a backup, reads it back, and only then marks it as verified (safety rule B3). */
record VerifiedBackupWriter(
    BackupRepository repository, String version, int partBytes, PrintStream err) {

  /**
   * @param source is closed as soon as its rows are written
   * @param kind {@link Manifest#CUT} or {@link Manifest#SALVAGE}
   */
  Manifest make(CutSource source, String kind) throws IOException, DamagedBackupException {
    BackupFolder folder = repository.folder(BackupName.of(source.cut()));
    Manifest written;
    try (source) {
      err.println("writing backup " + folder.name().id());
      written = new BackupWriter(folder, partBytes, err).write(source, kind, version);
    }
    err.println("reading it back");
    BackupFolder.StoredManifest stored = folder.readManifest();
    if (!stored.manifest().equals(written)) {
      throw folder.damaged(BackupFolder.MANIFEST + " is not the one that was written");
    }
    new BackupReader(folder, err).verify(stored.manifest());
    folder.markVerified(stored, version);
    return written;
  }
}
