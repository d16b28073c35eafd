package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.disk.RecordLog;
import dev.kvorum.kvnode.engine.disk.RecordLog.End;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;

/**
 * Verifies the logs of a database before LevelDB opens it, because LevelDB silently skips damaged
 * records. LevelDB itself reports other damage, for example in tables.
 */
final class LogVerifier {

  private static final Pattern LOG = Pattern.compile("(\\d+)\\.log");

  /** A batch begins with the sequence number of its first change and the number of changes. */
  private static final int BATCH_HEADER_BYTES = Long.BYTES + Integer.BYTES;

  /**
   * @param levels the files of each level, by their numbers
   * @param tornLogs damage in the last batch looks like a torn end, and LevelDB deletes the log
   *     with it
   */
  record Found(Map<Integer, Map<Long, FileMetaData>> levels, List<Path> tornLogs) {}

  private LogVerifier() {}

  /**
   * Accepts the logs if at most the last record, which a crash has interrupted, is incomplete.
   *
   * @param directory of an existing database
   * @throws IllegalStateException with the file, and the offset if it is known
   */
  static Found check(Path directory) throws IOException {
    RecordLog manifest =
        RecordLog.manifestIn(directory)
            .orElseThrow(() -> new IllegalStateException("the file CURRENT is gone"));
    long oldest = oldestLog(manifest);
    TreeMap<Long, Path> logs = logs(directory);
    // LevelDB deletes a log after the manifest records that its content is in tables. If a log is
    // missing that the manifest still needs, the manifest has lost its last records.
    if (oldest > 0 && !logs.containsKey(oldest)) {
      throw new IllegalStateException(
          "%06d.log is gone, or %s lacks its end".formatted(oldest, manifest.name()));
    }
    List<Path> torn = checkBatches(upToTheLastUsed(logs.tailMap(oldest, true).values()));
    var found = new Found(SplitKeys.levels(manifest), torn);
    found
        .levels()
        .values()
        .forEach(level -> level.keySet().forEach(table -> checkTable(directory, manifest, table)));
    return found;
  }

  /**
   * If the manifest has lost a compaction, LevelDB would delete the tables that replaced this one.
   */
  private static void checkTable(Path directory, RecordLog manifest, long number) {
    if (Stream.of("%06d.ldb", "%06d.sst")
        .noneMatch(name -> Files.exists(directory.resolve(name.formatted(number))))) {
      throw new IllegalStateException(
          "%06d.ldb is gone, or %s lacks its end".formatted(number, manifest.name()));
    }
  }

  /**
   * Checks that the sequence numbers of the batches have no gap. Otherwise a file has lost its last
   * batches. Returns the logs with a torn end.
   */
  private static List<Path> checkBatches(List<Path> logs) throws IOException {
    List<Path> torn = new ArrayList<>();
    OptionalLong next = OptionalLong.empty();
    for (Path log : logs) {
      End end = log.equals(logs.getLast()) ? End.TORN : End.WHOLE;
      RecordLog content = RecordLog.read(log);
      List<byte[]> batches = content.records(end, BATCH_HEADER_BYTES);
      if (!content.isWhole()) {
        torn.add(log);
      }
      refuseIf(end == End.WHOLE && batches.isEmpty(), log);
      for (byte[] batch : batches) {
        refuseIf(batch.length < BATCH_HEADER_BYTES, log);
        ByteBuffer header = ByteBuffer.wrap(batch).order(ByteOrder.LITTLE_ENDIAN);
        long sequence = header.getLong();
        refuseIf(next.isPresent() && next.getAsLong() != sequence, log);
        next = OptionalLong.of(sequence + header.getInt());
      }
    }
    return torn;
  }

  private static void refuseIf(boolean damaged, Path log) {
    if (damaged) {
      throw new IllegalStateException(log.getFileName() + ", or the log before it, lacks records");
    }
  }

  /** Leaves out empty logs at the end: an interrupted start creates them. */
  private static List<Path> upToTheLastUsed(Iterable<Path> logs) throws IOException {
    List<Path> used = new ArrayList<>();
    List<Path> empty = new ArrayList<>();
    for (Path log : logs) {
      empty.add(log);
      if (Files.size(log) > 0) {
        used.addAll(empty);
        empty.clear();
      }
    }
    return used;
  }

  /** The number of the oldest log whose content is not in tables; 0 if there was none yet. */
  private static long oldestLog(RecordLog manifest) {
    return manifest.records(End.TORN, Integer.MAX_VALUE).stream()
        .map(record -> new VersionEdit(Slices.wrappedBuffer(record)).getLogNumber())
        .filter(Objects::nonNull)
        .reduce((_, newer) -> newer)
        .orElseThrow(() -> new IllegalStateException(manifest.name() + " lacks its records"));
  }

  private static TreeMap<Long, Path> logs(Path directory) throws IOException {
    var logs = new TreeMap<Long, Path>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Matcher name = LOG.matcher(file.getFileName().toString());
        if (name.matches()) {
          logs.put(Long.parseLong(name.group(1)), file);
        }
      }
    }
    return logs;
  }
}
