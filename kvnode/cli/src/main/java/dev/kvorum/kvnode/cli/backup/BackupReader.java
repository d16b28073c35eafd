package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/** Reads the rows of one keyspace of a point, and checks them against the sum in its manifest. */
record BackupReader(BackupFolder folder, Manifest.Contents contents, RowSink sink) {
  static final int BATCH_BYTES = 64 << 10;

  /** A small part may have large values, so the heap limits how many are unpacked at a time. */
  private static final Semaphore UNPACKERS = new Semaphore(Workers.PROCESSORS);

  /** Takes some rows. */
  interface RowSink {
    void accept(List<BackupRow> rows) throws IOException;
  }

  /** Begins the work on a part; the result ends it, and has the sum of its rows. */
  private interface PartStep {
    Workers.Task<RowChecksum, DamagedBackupException> start(
        BackupReader reader, Manifest.Part part, Workers workers);
  }

  /** Reads all of some points (safety rule B3), and unpacks several parts at a time. */
  static void verify(List<RestorePoint> points, PrintStream err)
      throws IOException, DamagedBackupException {
    verify(points, Map.of(), err);
  }

  /**
   * @param known the sums of the parts that were read back already
   */
  static void verify(
      List<RestorePoint> points, Map<Manifest.Part, RowChecksum> known, PrintStream err)
      throws IOException, DamagedBackupException {
    var progress =
        new RowProgress(err, "read back")
            .outOf(
                points.stream()
                    .flatMap(point -> point.manifest().allContents().stream())
                    .mapToLong(Manifest.Contents::rows)
                    .sum(),
                points.stream().mapToLong(point -> point.manifest().bytes()).sum());
    List<BackupReader> readers = new ArrayList<>();
    for (RestorePoint point : points) {
      for (Manifest.Contents contents : point.manifest().allContents()) {
        readers.add(new BackupReader(point.folder(), contents, rows -> progress.add(rows.size())));
      }
    }
    read(
        readers,
        Workers.PROCESSORS,
        (reader, part, workers) ->
            workers.start(
                () -> {
                  RowChecksum sum = known.get(part);
                  if (sum == null) {
                    return unpack(reader.folder, part, reader.folder.read(part), reader.sink);
                  }
                  progress.add(sum.rows());
                  return sum;
                }));
  }

  /**
   * The sinks get only rows of parts that have their digest, in order and on this thread. Each sum
   * is checked after its last part.
   */
  static void read(List<BackupReader> readers) throws IOException, DamagedBackupException {
    read(
        readers,
        2,
        (reader, part, workers) -> {
          Workers.Task<byte[], DamagedBackupException> stored =
              workers.start(() -> reader.folder.read(part));
          return () -> unpack(reader.folder, part, stored.get(), reader.sink);
        });
  }

  /** Works ahead on a few full parts, or on many small ones. */
  private static void read(List<BackupReader> readers, long fullParts, PartStep step)
      throws IOException, DamagedBackupException {
    Iterator<Map.Entry<BackupReader, Manifest.Part>> ahead =
        readers.stream()
            .flatMap(each -> each.contents.parts().stream().map(part -> Map.entry(each, part)))
            .iterator();
    Deque<Workers.Task<RowChecksum, DamagedBackupException>> begun = new ArrayDeque<>();
    long room = fullParts * BackupWriter.PART_BYTES - BackupWriter.PART_BYTES / 2;
    try (var workers = new Workers("read", BackupRepository.REQUESTS_MAX)) {
      for (BackupReader reader : readers) {
        RowChecksum sum = RowChecksum.ZERO;
        for (Manifest.Part part : reader.contents.parts()) {
          while (ahead.hasNext() && room > 0 && begun.size() < BackupRepository.REQUESTS_MAX) {
            Map.Entry<BackupReader, Manifest.Part> next = ahead.next();
            room -= next.getValue().bytes();
            begun.add(step.start(next.getKey(), next.getValue(), workers));
          }
          sum = sum.plus(begun.remove().get());
          room += part.bytes();
        }
        check(reader.folder, reader.contents, sum);
      }
    }
  }

  static void check(BackupFolder folder, Manifest.Contents contents, RowChecksum sum)
      throws DamagedBackupException {
    if (!sum.equals(contents.rowSum())) {
      throw folder.damaged(
          "keyspace %s has %s, and the nodes had %s"
              .formatted(contents.keyspace().name(), sum, contents.rowSum()));
    }
  }

  /** Returns the sum of the rows. */
  static RowChecksum unpack(BackupFolder folder, Manifest.Part part, byte[] bytes, RowSink sink)
      throws IOException, DamagedBackupException {
    RowChecksum sum = RowChecksum.ZERO;
    UNPACKERS.acquireUninterruptibly();
    try (var unpacker = new PartFormat.Unpacker(bytes)) {
      for (List<BackupRow> rows = unpacker.next(BATCH_BYTES);
          !rows.isEmpty();
          rows = unpacker.next(BATCH_BYTES)) {
        sum = sum.plus(RowChecksum.of(rows));
        sink.accept(rows);
      }
    } catch (PartFormat.NoPartException e) {
      throw folder.damaged(part.name() + " can't be read: " + e.getMessage());
    } finally {
      UNPACKERS.release();
    }
    return sum;
  }
}
