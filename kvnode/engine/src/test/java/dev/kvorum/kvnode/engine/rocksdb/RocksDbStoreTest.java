package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import dev.kvorum.kvnode.engine.EngineSeeds;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class RocksDbStoreTest {

  private static final int REPLICAS = 100;

  /** Number of replicas at a time. RocksDB's cost of creating one grows with it. */
  private static final int KEPT = 8;

  private static final byte[] KEY = {'k'};

  @TempDir private Path directory;

  @Test
  @Tag("slow")
  void makesAndDropsManyReplicas() {
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      for (long replica = 0; replica < REPLICAS; replica++) {
        try (Engine engine = store.open(replica)) {
          engine.apply(new Batch(replica + 1).put(KEY, KEY));
        }
        try (Engine again = store.open(replica)) {
          assertEquals(replica + 1, again.appliedIndex());
        }
        store.drop(replica - KEPT);
      }
    }
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      assertEquals(
          LongStream.range(REPLICAS - KEPT, REPLICAS).boxed().collect(Collectors.toSet()),
          store.replicas());
      try (Engine engine = store.open(REPLICAS - 1)) {
        assertEquals(REPLICAS, engine.appliedIndex());
      }
    }
  }

  @Test
  void aStartDeletesTheLogsOfEarlierReleasesAndWritesNone() throws IOException {
    Path current = Files.writeString(directory.resolve("LOG"), "options");
    Path former = Files.writeString(directory.resolve("LOG.old.1767225600000000"), "options");
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      store.open(1).close();
    }
    assertFalse(Files.exists(current));
    assertFalse(Files.exists(former));
  }

  /** RocksDB replaces its defaults by 30 days, so this reads the options that are in effect. */
  @Test
  void noFileIsCompactedForItsAge() throws Exception {
    SharedDatabase database = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily family = ColumnFamily.create(new ReplicaName(1, 0), database);
    var options = database.db().getOptions(family.handle());
    family.release();
    database.release();
    assertEquals(0, options.periodicCompactionSeconds());
    assertEquals(0, options.ttl());
  }

  @Test
  void orderlyCloseWritesTheMemtables() {
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      store.open(1).apply(new Batch(5).put(KEY, KEY));
    }
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      assertEquals(5, store.open(1).durableIndex());
    }
  }

  /** RocksDB itself would read that chunk in an endless loop. */
  @Test
  void refusesAManifestWithAChunkOfAnotherFormat() throws IOException {
    RocksDbUnderTest.open(directory).close();
    Path manifest = directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
    byte[] bytes = Files.readAllBytes(manifest);
    int second = 7 + Byte.toUnsignedInt(bytes[4]);
    bytes[second + 6] |= 4;
    Files.write(manifest, bytes);
    EngineException refusal =
        assertThrows(EngineException.class, () -> RocksDbUnderTest.open(directory));
    assertEquals(Reason.DAMAGED, refusal.reason());
    String expected = manifest.getFileName() + " at offset " + second;
    assertTrue(refusal.getMessage().contains(expected), refusal.getMessage());
  }

  /**
   * Otherwise the applying thread would wait for the disk and delay the heartbeats of all shards of
   * the node.
   */
  @Test
  void saysSoBeforeAWriteWouldWaitForAFlush() throws Exception {
    SharedDatabase sharedDatabase = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily columnFamily = ColumnFamily.create(new ReplicaName(1, 0), sharedDatabase);
    byte[] value = new byte[(int) RocksDbUnderTest.SMALL.memtableBytes() / 2];
    sharedDatabase.db().pauseBackgroundWork();
    long index = 0;
    while (sharedDatabase.hasRoom()) {
      columnFamily.apply(new Batch(++index).put(KEY, value));
    }
    assertTrue(index > 1, "some memtables fit");
    sharedDatabase.db().continueBackgroundWork();
    columnFamily.flush();
    assertTrue(sharedDatabase.hasRoom());
    columnFamily.release();
    sharedDatabase.release();
  }

  /** Otherwise no replica of the node could apply batches until the restore is done. */
  @Test
  @Timeout(600)
  void aRestoreWritesTablesThatNeedNoFlushOrCompaction() throws Exception {
    SharedDatabase sharedDatabase = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily restored = ColumnFamily.create(new ReplicaName(1, 1), sharedDatabase);
    byte[] value = new byte[1 << 20];
    TableFiles.fill(
        restored,
        IntStream.range(0, 150)
            .mapToObj(key -> new KeyValue(new byte[] {(byte) key}, value))
            .iterator());
    assertTrue(sharedDatabase.hasRoom());
    assertEquals(
        "0", sharedDatabase.db().getProperty(restored.handle(), "rocksdb.num-files-at-level0"));
    assertEquals(
        0,
        sharedDatabase
            .db()
            .getLongProperty(restored.handle(), "rocksdb.num-entries-active-mem-table"));
    assertEquals(3, sharedDatabase.db().getPropertiesOfAllTables(restored.handle()).size());
    restored.release();
    sharedDatabase.release();
  }

  @Test
  @Tag("slow")
  void theTablesOfARestoreCountAsTrashAfterADrop() {
    SharedDatabase database = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily restored = ColumnFamily.create(new ReplicaName(1, 1), database);
    byte[] incompressible = new byte[1 << 20];
    EngineSeeds.random("RocksDbStoreTest").nextBytes(incompressible);
    TableFiles.fill(
        restored,
        IntStream.range(0, 60)
            .mapToObj(key -> new KeyValue(new byte[] {(byte) key}, incompressible))
            .iterator());
    assertTrue(database.trashBytes() < incompressible.length);

    restored.discard();

    // RocksDB takes more than half a second to delete this table.
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          while (database.trashBytes() < incompressible.length && !Thread.interrupted()) {
            Thread.onSpinWait();
          }
        });
    database.release();
  }

  @Test
  void filesStayOpenUntilTheLastViewIsClosed() {
    RocksDbStore store = RocksDbUnderTest.open(directory);
    Engine engine = store.open(1);
    engine.apply(new Batch(1).put(KEY, KEY));
    View view = engine.view();
    Cursor cursor = view.scan(KeyRange.ALL, Direction.FORWARD);
    store.close();
    assertTrue(cursor.hasNext());
    assertThrows(EngineException.class, () -> RocksDbUnderTest.open(directory));
    view.close();
    view.close();
    assertEquals(Reason.CLOSED, assertThrows(EngineException.class, cursor::next).reason());
    assertEquals(Reason.CLOSED, assertThrows(EngineException.class, () -> view.get(KEY)).reason());
    RocksDbUnderTest.open(directory).close();
  }

  @Test
  void restoresLeaveOneFamilyAndItsFiles() {
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      Engine engine = store.open(1);
      byte[] incompressible = new byte[500_000];
      EngineSeeds.random("RocksDbStoreTest").nextBytes(incompressible);
      for (long index = 1; index <= 20; index++) {
        engine.restore(List.of(new KeyValue(KEY, incompressible)).iterator(), index);
      }
      assertTrue(store.stats().diskBytes() < 1_000_000, store.stats().toString());
    }
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      assertEquals(20, store.open(1).appliedIndex());
    }
  }

  @Test
  void reportsMemtableAndDiskSizes() {
    try (RocksDbStore store = RocksDbUnderTest.open(directory)) {
      Engine engine = store.open(1);
      engine.apply(Batch.cold(1).put(KEY, new byte[100_000]));
      assertTrue(store.stats().memtableBytes() >= 100_000);
      engine.flush();
      assertTrue(store.stats().diskBytes() > 0);
      assertTrue(engine.sizeBytes() > 0);
    }
  }

  @Test
  void saysWhereItCanNotOpen() throws IOException {
    Path file = Files.createFile(directory.resolve("a file"));
    EngineException failure =
        assertThrows(EngineException.class, () -> RocksDbUnderTest.open(file));
    assertTrue(failure.getMessage().contains(file.toString()), failure.getMessage());
  }

  @Test
  void tellsDamage() throws IOException {
    try (RocksDbStore store = RocksDbUnderTest.open(directory);
        Engine engine = store.open(1)) {
      engine.apply(new Batch(1).put(KEY, new byte[100_000]));
      engine.flush();
    }
    try (var files = Files.list(directory)) {
      Path table = files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(table);
      bytes[50] ^= 1;
      Files.write(table, bytes);
    }
    EngineException failure =
        assertThrows(
            EngineException.class,
            () -> {
              try (RocksDbStore store = RocksDbUnderTest.open(directory);
                  Engine engine = store.open(1)) {
                engine.get(KEY);
              }
            });
    assertEquals(Reason.DAMAGED, failure.reason());
  }
}
