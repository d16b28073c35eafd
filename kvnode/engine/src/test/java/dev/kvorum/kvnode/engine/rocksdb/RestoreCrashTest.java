package dev.kvorum.kvnode.engine.rocksdb;

import static dev.kvorum.kvnode.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;

/**
 * Crashes after each step of a restore. The next start must find either the old state or the new
 * one.
 */
class RestoreCrashTest {

  private static final ReplicaName OLD = new ReplicaName(7, 0);

  @TempDir private Path directory;
  private final List<ColumnFamilyHandle> handles = new ArrayList<>();

  @BeforeEach
  void beginWithAnOldState() {
    try (RocksDbStore store = RocksDbUnderTest.open(directory);
        Engine engine = store.open(7)) {
      engine.apply(new Batch(3).put(bytes("old"), bytes("1")).put(bytes("key"), bytes("1")));
      engine.flush();
    }
  }

  @Test
  void familyMade() {
    crashAfter(_ -> {});
    assertState(3, "key", "old");
  }

  @Test
  void pairsOnTheDiskButNoIndex() {
    crashAfter(
        restored -> {
          fill(restored, "key", "new");
          restored.flush();
        });
    assertState(3, "key", "old");
  }

  @Test
  void indexInMemoryOnly() {
    crashAfter(
        restored -> {
          fill(restored, "key", "new");
          restored.apply(new Batch(9));
        });
    assertState(3, "key", "old");
  }

  @Test
  void indexOnTheDiskAndTheOldFamilyStillThere() {
    crashAfter(
        restored -> {
          fill(restored, "key", "new");
          restored.apply(new Batch(9));
          restored.flush();
        });
    assertState(9, "key", "new");
  }

  @Test
  void restoreToALowerIndexCountsToo() {
    crashAfter(
        restored -> {
          restored.apply(new Batch(1));
          restored.flush();
        });
    assertState(1);
  }

  @Test
  void restoreOfAReplicaThatHadNothing() {
    SharedDatabase sharedDatabase = RocksDbUnderTest.database(directory, handles);
    ColumnFamily.create(new ReplicaName(8, 0), sharedDatabase).release();
    ColumnFamily restored = ColumnFamily.create(new ReplicaName(8, 1), sharedDatabase);
    fill(restored, "new");
    restored.flush();
    restored.release();
    sharedDatabase.release();
    try (RocksDbStore store = RocksDbUnderTest.open(directory);
        Engine engine = store.open(8)) {
      assertEquals(0, engine.appliedIndex());
      assertEquals(List.of(), keys(engine));
    }
  }

  @Test
  void aTableThatWasNotAddedYet() throws IOException {
    Path table = Files.writeString(directory.resolve("r7.1-0.restore"), "half of a table");
    crashAfter(_ -> {});
    assertState(3, "key", "old");
    assertFalse(Files.exists(table));
  }

  private static void fill(ColumnFamily restored, String... keys) {
    TableFiles.fill(
        restored, Stream.of(keys).map(key -> new KeyValue(bytes(key), bytes("2"))).iterator());
  }

  private interface Steps {
    void take(ColumnFamily restored);
  }

  private void crashAfter(Steps steps) {
    SharedDatabase sharedDatabase = RocksDbUnderTest.database(directory, handles);
    ColumnFamily restored = ColumnFamily.create(OLD.next(), sharedDatabase);
    steps.take(restored);
    sharedDatabase.forgetMemtablesAtClose();
    restored.release();
    sharedDatabase.release();
  }

  private void assertState(long index, String... keys) {
    for (int start = 0;
        start < 2;
        start++) { // the second start finds the result of the first one's cleanup
      try (RocksDbStore store = RocksDbUnderTest.open(directory);
          Engine engine = store.open(7)) {
        assertEquals(index, engine.appliedIndex());
        assertEquals(index, engine.durableIndex());
        assertEquals(List.of(keys), keys(engine));
      }
    }
  }

  private static List<String> keys(Engine engine) {
    List<String> keys = new ArrayList<>();
    try (View view = engine.view();
        Cursor cursor = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      cursor.forEachRemaining(pair -> keys.add(new String(pair.key())));
    }
    return keys;
  }
}
