package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/** Reads the rows of a backup from its target, and checks them against the sums of its manifest. */
record BackupReader(BackupFolder folder, PrintStream err) {

  private static final int BATCH_BYTES = 64 << 10;

  /** Takes some rows. */
  interface RowSink {
    void accept(List<BackupRow> rows) throws IOException;
  }

  /** Begins the work on a part; the result ends it, and has the sum of its rows. */
  private interface PartStep {
    Workers.Task<RowChecksum, DamagedBackupException> start(Manifest.Part part, Workers workers);
  }

  /** Reads all of the backup (safety rule B3), several parts at a time. */
  void verify(Manifest manifest) throws IOException, DamagedBackupException {
    for (Manifest.Contents contents : manifest.keyspaces()) {
      var progress =
          new RowProgress(err, contents.keyspace().name() + ": read back")
              .outOf(contents.rows(), contents.bytes());
      RowSink counter = rows -> progress.add(rows.size());
      read(
          contents,
          Workers.PROCESSORS,
          (part, workers) -> workers.start(() -> unpack(part, folder.read(part), counter)));
    }
  }

  /**
   * The sink gets only rows of parts that have their digest, in order and on this thread. The sum
   * is checked after the last.
   */
  void read(Manifest.Contents contents, RowSink sink) throws IOException, DamagedBackupException {
    read(
        contents,
        1,
        (part, workers) -> {
          Workers.Task<byte[], DamagedBackupException> stored =
              workers.start(() -> folder.read(part));
          return () -> unpack(part, stored.get(), sink);
        });
  }

  private void read(Manifest.Contents contents, int threads, PartStep step)
      throws IOException, DamagedBackupException {
    RowChecksum sum = RowChecksum.ZERO;
    try (var workers = new Workers("read", threads)) {
      Deque<Workers.Task<RowChecksum, DamagedBackupException>> begun = new ArrayDeque<>();
      Iterator<Manifest.Part> parts = contents.parts().iterator();
      while (parts.hasNext() || !begun.isEmpty()) {
        if (parts.hasNext() && begun.size() <= threads) {
          begun.add(step.start(parts.next(), workers));
        } else {
          sum = sum.plus(begun.remove().get());
        }
      }
    }
    if (!sum.equals(contents.rowSum())) {
      throw folder.damaged(
          "keyspace %s has %s, and the nodes had %s"
              .formatted(contents.keyspace().name(), sum, contents.rowSum()));
    }
  }

  private RowChecksum unpack(Manifest.Part part, byte[] bytes, RowSink sink)
      throws IOException, DamagedBackupException {
    RowChecksum sum = RowChecksum.ZERO;
    try (var unpacker = new PartFormat.Unpacker(bytes)) {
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
