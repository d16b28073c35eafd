package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** Reads the rows of a backup from its target, and checks them against the sums of its manifest. */
record BackupReader(BackupFolder folder, PrintStream err) {

  private static final int BATCH_BYTES = 64 << 10;

  /** Takes some rows. */
  interface RowSink {
    void accept(List<BackupRow> rows) throws IOException;
  }

  /** Reads all of the backup (safety rule B3). */
  void verify(Manifest manifest) throws IOException, DamagedBackupException {
    for (Manifest.Contents contents : manifest.keyspaces()) {
      var progress = new RowProgress(err, contents.keyspace().name() + ": read back");
      read(contents, rows -> progress.add(rows.size()));
    }
  }

  /** The sink gets only rows of parts that have their digest. The sum is checked after the last. */
  void read(Manifest.Contents contents, RowSink sink) throws IOException, DamagedBackupException {
    RowChecksum sum = RowChecksum.ZERO;
    for (Manifest.Part part : contents.parts()) {
      sum = sum.plus(read(part, sink));
    }
    if (!sum.equals(contents.rowSum())) {
      throw folder.damaged(
          "keyspace %s has %s, and the nodes had %s"
              .formatted(contents.keyspace().name(), sum, contents.rowSum()));
    }
  }

  private RowChecksum read(Manifest.Part part, RowSink sink)
      throws IOException, DamagedBackupException {
    RowChecksum sum = RowChecksum.ZERO;
    try (var unpacker = new PartFormat.Unpacker(folder.read(part))) {
      for (List<BackupRow> rows = unpacker.next(BATCH_BYTES);
          !rows.isEmpty();
          rows = unpacker.next(BATCH_BYTES)) {
        sum = sum.plus(RowChecksum.of(rows));
        sink.accept(rows);
      }
    } catch (PartFormat.NoPartException e) {
      throw folder.damaged(part.name() + " can't be read: " + e.getMessage());
    }
    return sum;
  }
}
