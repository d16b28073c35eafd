package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;

/** Writes a backup, reads it back, and only then marks it as verified (safety rule B3). */
record VerifiedBackupWriter(
    BackupRepository repository, String version, int partBytes, PrintStream err) {

  /**
   * @param source is closed as soon as its rows are written
   * @param kind {@link Manifest#CUT} or {@link Manifest#SALVAGE}
   */
  Manifest make(CutSource source, String kind) throws IOException, DamagedBackupException {
    return make(source, kind, repository.folder(BackupName.of(source.cut())), Map.of());
  }

  Manifest makeIncrement(CutSource source, BackupFolder base, Map<String, Manifest.Chain> chains)
      throws IOException, DamagedBackupException {
    return make(source, Manifest.INCREMENT, base.withId(BackupName.of(source.cut()).id()), chains);
  }

  private Manifest make(
      CutSource source, String kind, BackupFolder folder, Map<String, Manifest.Chain> chains)
      throws IOException, DamagedBackupException {
    Manifest written;
    try (source) {
      err.println(
          (folder.name().isIncrement() ? "writing increment " : "writing backup ")
              + folder.name().id());
      written = new BackupWriter(folder, partBytes, err).write(source, kind, version, chains);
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
