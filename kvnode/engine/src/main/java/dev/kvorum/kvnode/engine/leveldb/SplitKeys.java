package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.disk.RecordLog;
import dev.kvorum.kvnode.engine.disk.RecordLog.End;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slice;
import org.iq80.leveldb.util.Slices;

/**
 * Finds keys that end one file of a level and begin another. Files that were written under a
 * snapshot of the library can have such keys, and a compaction may take the file with a key's
 * deletion and leave the one with its older value ({@link LevelDbSnapshot}). If the key is deleted
 * again before any compaction, the new deletion is in a higher level and removes both versions when
 * it reaches theirs.
 */
final class SplitKeys {

  private SplitKeys() {}

  /**
   * The split keys as encoded by {@code StoredKey}. The manifest has the first and last key of each
   * file.
   */
  static List<byte[]> in(Map<Integer, Map<Long, FileMetaData>> levels) {
    return levels.entrySet().stream()
        .filter(level -> level.getKey() > 0) // files of level 0 overlap and are compacted together
        .flatMap(level -> shared(level.getValue().values()))
        .map(Slice::getBytes)
        .toList();
  }

  /** The files of each level, by their numbers. */
  static Map<Integer, Map<Long, FileMetaData>> levels(RecordLog manifest) {
    Map<Integer, Map<Long, FileMetaData>> levels = new TreeMap<>();
    for (byte[] record : manifest.records(End.TORN, Integer.MAX_VALUE)) {
      var edit = new VersionEdit(Slices.wrappedBuffer(record));
      for (Entry<Integer, Long> gone : edit.getDeletedFiles().entries()) {
        levels.getOrDefault(gone.getKey(), new HashMap<>()).remove(gone.getValue());
      }
      for (Entry<Integer, FileMetaData> added : edit.getNewFiles().entries()) {
        levels
            .computeIfAbsent(added.getKey(), _ -> new HashMap<>())
            .put(added.getValue().getNumber(), added.getValue());
      }
    }
    return levels;
  }

  private static Stream<Slice> shared(Collection<FileMetaData> files) {
    Map<Slice, Integer> ends = new HashMap<>();
    for (FileMetaData file : files) {
      Set.copyOf(List.of(file.getSmallest().getUserKey(), file.getLargest().getUserKey()))
          .forEach(end -> ends.merge(end, 1, Integer::sum));
    }
    return ends.entrySet().stream().filter(end -> end.getValue() > 1).map(Entry::getKey);
  }
}
