package dev.kvorum.kvnode.engine.leveldb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.EngineSeeds;
import dev.kvorum.kvnode.engine.buffered.TableSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.DbImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random compactions of one or two keys, with open views, don't change what gets and views read.
 */
@Tag("slow")
class CompactionModelTest {

  private static final int ROUNDS = 40;
  private static final int CHANGES = 5;
  private static final byte KEYS = 8;

  /** Two or three values fill a file. */
  private static final int VALUE_BYTES = 900_000;

  /** Small enough that a flushed file has one or two keys. */
  private static final int MEMTABLE_BYTES = 64 << 10;

  private static final int VIEWS_MAX = 2;

  private record Pinned(TableSnapshot view, Map<Byte, Integer> twin) {}

  @TempDir private Path directory;
  private SplittableRandom random;

  /** The expected number in the value of each key. */
  private final Map<Byte, Integer> twin = new TreeMap<>();

  private final Deque<Pinned> pinned = new ArrayDeque<>();

  /** With the library's own snapshots this seed brings back a deleted key in round 37. */
  @Test
  void compactionsBringNothingBackThatOnceWasBack() throws IOException {
    live(new SplittableRandom(1));
  }

  @Test
  void compactionsBringNothingBack() throws IOException {
    live(EngineSeeds.random("CompactionTwinTest"));
  }

  private void live(SplittableRandom source) throws IOException {
    random = source;
    Options small = new Options().writeBufferSize(MEMTABLE_BYTES);
    try (DB database = new DbImpl(small, directory.toString(), new SyncedFiles())) {
      var table = LevelDbUnderTest.table(directory, database);
      for (int round = 1; round <= ROUNDS; round++) {
        round(round, database, table);
      }
      while (!pinned.isEmpty()) {
        release();
      }
    }
  }

  /**
   * Changes some neighbouring keys, with or without an open view, compacts them, and then compacts
   * the first of them again.
   */
  private void round(int round, DB database, LevelDbTable table) {
    byte first = (byte) random.nextInt(1, KEYS);
    byte last = (byte) Math.min(KEYS, first + random.nextInt(1, 3));
    for (int change = 0; change < CHANGES; change++) {
      byte key = (byte) random.nextInt(first, last + 1);
      if (random.nextInt(3) == 0) {
        database.delete(name(key));
        twin.remove(key);
      } else {
        int content = round * CHANGES + change;
        database.put(name(key), ByteBuffer.allocate(VALUE_BYTES).putInt(content).array());
        twin.put(key, content);
      }
      if (pinned.size() < VIEWS_MAX && random.nextInt(CHANGES) == 0) {
        pinned.add(new Pinned(table.read(), new TreeMap<>(twin)));
      }
    }
    database.compactRange(name(first), name(last));
    while (!pinned.isEmpty() && random.nextInt(4) > 0) {
      release();
    }
    database.put(name(first), ByteBuffer.allocate(Integer.BYTES).putInt(-round).array());
    twin.put(first, -round);
    database.compactRange(name(first), name(first));
    assertSame("the table after round " + round, twin, table::get);
  }

  private void release() {
    Pinned oldest = pinned.removeFirst();
    try (TableSnapshot view = oldest.view()) {
      assertSame("a view", oldest.twin(), view::get);
    }
  }

  private interface Source {
    Optional<byte[]> get(byte[] key);
  }

  private static void assertSame(String where, Map<Byte, Integer> expected, Source source) {
    Map<Byte, Integer> found = new TreeMap<>();
    for (byte key = 1; key <= KEYS; key++) {
      byte name = key;
      source.get(name(key)).ifPresent(value -> found.put(name, ByteBuffer.wrap(value).getInt()));
    }
    assertEquals(expected, found, where);
  }

  private static byte[] name(byte key) {
    return new byte[] {key};
  }
}
