package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes the rows of a cut as parts, and the manifest last (safety rule B4). */
record BackupWriter(BackupFolder folder, int partBytes, PrintStream err) {

  static final int PART_BYTES = 16 << 20;

  /**
   * After a failure it deletes what it has written, as the target may be full.
   *
   * @param kind a {@link Manifest#source}
   * @param chains of the keyspaces whose rows are changes, by name; without these rows
   */
  Manifest write(CutSource source, String kind, String version, Map<String, Manifest.Chain> chains)
      throws IOException {
    try {
      Cut cut = source.cut();
      List<Manifest.Contents> keyspaces = new ArrayList<>();
      for (CutKeyspace keyspace : cut.keyspaces()) {
        Manifest.Chain chain = chains.getOrDefault(keyspace.name(), Manifest.Chain.WHOLE);
        keyspaces.add(write(keyspace, new MergedRows(source, keyspace), chain));
      }
      var manifest =
          new Manifest(
              folder.name().isIncrement() ? Manifest.INCREMENT_FORMAT : Manifest.FORMAT,
              folder.name().id(),
              kind,
              version,
              cut.cluster(),
              cut.atMillis(),
              cut.pauseMicros(),
              keyspaces,
              cut.leftOut(),
              source.isOfAllKeyspaces());
      folder.write(BackupFolder.MANIFEST, manifest.encode());
      return manifest;
    } catch (IOException | CommandFailedException e) {
      deleteUnfinished();
      throw e;
    }
  }

  private Manifest.Contents write(CutKeyspace keyspace, MergedRows rows, Manifest.Chain chain)
      throws IOException {
    var progress = new RowProgress(err, keyspace.name() + ": written");
    List<Manifest.Part> parts = new ArrayList<>();
    long highestVersion = 0;
    while (rows.hasNext()) {
      var packer = new PartFormat.Packer();
      do {
        BackupRow row = rows.next();
        packer.add(row);
        highestVersion = Math.max(highestVersion, row.version());
        progress.add(1);
      } while (rows.hasNext() && packer.bytes() < partBytes);
      parts.add(
          folder.write(
              String.format(Locale.ROOT, "%s/%06d.ndjson.gz", keyspace.name(), parts.size() + 1),
              packer.finish()));
    }
    CutKeyspace written =
        keyspace.isLeaderless()
            ? keyspace.with(List.of(CutShard.ofLeaderless(keyspace.id(), highestVersion)))
            : keyspace;
    return new Manifest.Contents(
        written, rows.sum().rows(), rows.sum().hex(), parts, chain.plus(rows.sum().rows()));
  }

  private void deleteUnfinished() {
    try {
      folder.delete();
    } catch (IOException e) {
      err.println(
          "the unfinished backup %s stays until --keep deletes it: %s"
              .formatted(folder.name().id(), BackupFailures.describe(e)));
    }
  }
}
