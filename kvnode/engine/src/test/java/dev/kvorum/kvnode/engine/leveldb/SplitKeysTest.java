package dev.kvorum.kvnode.engine.leveldb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.buffered.Table;
import dev.kvorum.kvnode.engine.buffered.TableSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.Snapshot;
import org.iq80.leveldb.impl.DbImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two files of a level have versions of the same key. A compaction that picks only the file with
 * the deletion drops it, and the value in the other file would be visible again.
 */
class SplitKeysTest {

  /** Two such values fill a file. */
  private static final byte[] LARGE = new byte[1 << 20];

  /** This number of flushed files starts a compaction. */
  private static final int FILES_THAT_ARE_MERGED = 4;

  private static final byte[] FIRST = {'a'};
  private static final byte[] NEAR_FIRST = {'b'};
  private static final byte[] DELETED = {'k'};
  private static final byte[] LAST = {'z'};

  @TempDir private Path directory;

  @Test
  void anOpenViewSplitsNoKey() throws IOException {
    beginBelow();
    try (DB database = database()) {
      var table = LevelDbUnderTest.table(directory, database);
      putLarge(database);
      try (TableSnapshot view = table.read()) {
        deleteAndMerge(database);
        assertTrue(view.get(DELETED).isPresent(), "a view changes");
      }
      mergeBesideTheDeletion(database);
      assertTrue(table.get(DELETED).isEmpty(), "the deleted key is back");
    }
  }

  @Test
  void aKeyThatWasSplitBeforeStaysDeleted() throws IOException {
    split();
    try (Table table = LevelDbUnderTest.within(1 << 20).open(directory)) {
      assertTrue(table.get(DELETED).isEmpty(), "the deleted key is back");
    }
    try (DB database = database()) {
      mergeBesideTheDeletion(database);
      assertFalse(holds(database, DELETED), "the deleted key is back");
    }
  }

  @Test
  void aCompactionThatBeginsWithTheStartWaitsForTheSplitKeys() throws IOException {
    split();
    for (int start = 0; start < FILES_THAT_ARE_MERGED; start++) {
      try (DB database = database()) { // each start writes the content of the log into a file
        database.put(NEAR_FIRST, new byte[0]);
      }
    }
    try (Table table = LevelDbUnderTest.within(1 << 20).open(directory)) {
      assertTrue(table.get(DELETED).isEmpty(), "the deleted key is back");
    }
    try (DB database = database()) {
      database.compactRange(null, null);
      assertFalse(holds(database, DELETED), "the deleted key is back");
    }
  }

  private DB database() throws IOException {
    return new DbImpl(new Options(), directory.toString(), new SyncedFiles());
  }

  /** Creates files as if each view had kept a snapshot of the library. */
  private void split() throws IOException {
    beginBelow();
    try (DB database = database()) {
      putLarge(database);
      try (Snapshot _ = database.getSnapshot()) {
        deleteAndMerge(database);
      }
    }
    assertEquals(1, SplitKeys.in(LogVerifier.check(directory).levels()).size());
  }

  /**
   * Puts a file into level 1, so that the next compaction has to merge files and can't just move
   * one.
   */
  private void beginBelow() throws IOException {
    try (DB database = database()) {
      database.put(FIRST, new byte[0]);
      database.put(LAST, new byte[0]);
    }
    try (DB database = database()) {
      database.compactRange(null, null);
    }
  }

  private static void putLarge(DB database) {
    database.put(FIRST, LARGE);
    database.put(DELETED, LARGE);
  }

  private static void deleteAndMerge(DB database) {
    database.put(DELETED, LARGE);
    database.delete(DELETED);
    database.compactRange(null, null);
  }

  private static void mergeBesideTheDeletion(DB database) {
    database.put(NEAR_FIRST, new byte[0]);
    database.compactRange(NEAR_FIRST, NEAR_FIRST);
  }

  private static boolean holds(DB database, byte[] key) {
    return Optional.ofNullable(database.get(key)).isPresent();
  }
}
