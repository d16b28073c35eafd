package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutSource;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** Writes a backup, reads it back, and only then marks it as verified (safety rule B3). */
record VerifiedBackupWriter(
    BackupRepository repository, String version, int partBytes, PrintStream err) {

  /**
   * @param source is closed as soon as its rows are written
   * @param kind {@link Manifest#CUT} or {@link Manifest#SALVAGE}
   */
  Manifest make(CutSource source, String kind) throws IOException, DamagedBackupException {
    return make(source, kind, repository.folder(nameOf(source)), Map.of());
  }

  Manifest makeIncrement(CutSource source, BackupName base, Map<String, Manifest.Chain> chains)
      throws IOException, DamagedBackupException {
    return make(
        source, Manifest.INCREMENT, repository.folder(base.withId(nameOf(source).id())), chains);
  }

  private Manifest make(
      CutSource source, String kind, BackupFolder folder, Map<String, Manifest.Chain> chains)
      throws IOException, DamagedBackupException {
    Manifest written;
    var early = new EarlyReadBack(folder, source.cut(), err);
    try (early;
        source) {
      err.println("writing " + folder.name().describe());
      written =
          new BackupWriter(folder, partBytes, early::add, err).write(source, kind, version, chains);
    }
    err.println("reading it back");
    RestorePoint stored = folder.point().opened();
    if (!stored.manifest().equals(written)) {
      throw folder.damaged(BackupFolder.MANIFEST + " is not the one that was written");
    }
    BackupReader.verify(List.of(stored), early.sums(), err);
    folder.markVerified(stored.sha256(), version);
    return written;
  }

  private static BackupName nameOf(CutSource source) {
    return BackupName.of(source.cut().cluster(), source.cut().atMillis());
  }
}
