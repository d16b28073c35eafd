package dev.kvorum.kvnode.engine.leveldb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineSeeds;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.BufferedStore;
import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.iq80.leveldb.env.WritableFile;
import org.iq80.leveldb.util.Slice;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap and the disk of LevelDB. */
class LevelDbTablesTest {

  private static final int SHARE_BYTES = 32 << 10;
  private static final int KEYS = 100;

  @TempDir private Path directory;
  private final AtomicLong freeBytes = new AtomicLong(Long.MAX_VALUE);
  private final AtomicLong heapBytes = new AtomicLong();

  @Test
  void allDatabasesShareTheirHeap() {
    try (EngineStore store = open()) {
      for (int replica = 0; replica < 20; replica++) {
        Engine engine = store.open(replica);
        for (int index = 1; index <= 3; index++) {
          engine.apply(batch(index));
          engine.flush();
        }
        assertHolds(3, engine.view());
      }
      store.maintain(0);
      assertTrue(
          heapBytes.get() > SHARE_BYTES && heapBytes.get() <= 3 * SHARE_BYTES, "is " + heapBytes);
    }
    assertEquals(SHARE_BYTES, heapBytes.get(), "only the block cache is left");
  }

  @Test
  void theSizeFollowsTheFilesWithoutListingThem() throws IOException {
    Path files = directory.resolve(new ReplicaName(1, 0).toString());
    for (int start = 0; start < 3; start++) {
      try (EngineStore store = open()) {
        Engine engine = store.open(1);
        for (int round = 1; round <= 5; round++) {
          engine.apply(batch(5 * start + round));
          engine.compact(() -> false);
          assertEquals(
              Stream.of(files.toFile().listFiles()).mapToLong(File::length).sum(),
              engine.sizeBytes());
        }
        long size = engine.sizeBytes();
        Files.write(files.resolve("foreign" + start), new byte[100]);
        assertEquals(size, engine.sizeBytes());
      }
    }
  }

  @Test
  void theSizeOfADeletedDirectoryIsDamage() throws IOException {
    try (EngineStore store = open()) {
      Engine engine = store.open(1);
      Directories.delete(directory.resolve(new ReplicaName(1, 0).toString()));
      assertTrue(assertThrows(EngineException.class, engine::sizeBytes).isDamage());
    }
  }

  /** The disk is full at random bytes of logs, tables and manifests, also during the recovery. */
  @Test
  @Tag("gate")
  void itGoesOnAfterAFullDiskAndOldViewsStayReadable() {
    SplittableRandom random = EngineSeeds.random("LevelDbTablesTest");
    int rounds = 60;
    int failures = 0;
    try (EngineStore store = open()) {
      Engine engine = store.open(1);
      engine.apply(batch(1));
      for (int index = 2; index <= rounds; index++) {
        View old = engine.view();
        engine.apply(batch(index));
        for (int attempt = 0; attempt < 3; attempt++) {
          freeBytes.set(random.nextInt(1 << random.nextInt(6, 16)));
          try {
            engine.compact(() -> false);
          } catch (EngineException e) {
            assertTrue(e.isDiskFull(), e.toString());
            failures++;
          }
          assertHolds(index, engine.view());
        }
        freeBytes.set(Long.MAX_VALUE);
        engine.compact(() -> false);
        assertEquals(index, engine.durableIndex());
        assertHolds(index - 1, old);
      }
      engine.compact(() -> false);
      assertTrue(engine.allocatedBytes() < 50_000, "is " + engine.allocatedBytes());
    }
    assertTrue(failures > rounds);
    try (EngineStore store = open()) {
      assertHolds(rounds, store.open(1).view());
    }
  }

  @Test
  void theBoundsOfFilesKeepNoLargeValuesOnTheHeap() {
    try (LevelDbTable table = LevelDbUnderTest.small().table(directory, List.of(), () -> true)) {
      for (byte key = 1; key <= 8; key++) {
        table.commit(
            new Batch(0).put(new byte[] {key}, new byte[500_000]).changes().iterator(),
            AppliedPosition.NEW);
      }
      table.compact(() -> false);
      for (var file : table.internals().tablesInUse()) {
        assertTrue(file.getSmallest().getUserKey().getRawArray().length < 100);
        assertTrue(file.getLargest().getUserKey().getRawArray().length < 100);
      }
    }
  }

  @Test
  void openingBesideACompactionDeletesNoneOfItsTables() {
    for (int index = 1;
        index <= 60;
        index++) { // each start adds a table, and every fourth compacts
      try (EngineStore store = open();
          Engine engine = store.open(1)) {
        if (index > 1) {
          assertHolds(index - 1, engine.view());
        }
        engine.apply(batch(index));
        engine.flush();
      }
    }
  }

  private EngineStore open() {
    var tables =
        new LevelDbTables(
            LevelDbUnderTest.memory(new MemoryShare(() -> SHARE_BYTES, heapBytes::addAndGet)),
            LevelDbUnderTest.FILES_MAX,
            file -> new LimitedFile(file, freeBytes));
    return BufferedStore.open(
        directory, tables, MemoryShare.of(1 << 20), Thread.ofPlatform().factory());
  }

  private static Batch batch(int index) {
    var batch = new Batch(index);
    for (byte key = 0; key < KEYS; key++) {
      batch.put(new byte[] {key}, value(index));
    }
    return batch;
  }

  private static byte[] value(int index) {
    return ByteBuffer.allocate(64).putInt(index).array();
  }

  private static void assertHolds(int index, View view) {
    try (view) {
      for (byte key = 0; key < KEYS; key++) {
        assertArrayEquals(value(index), view.get(new byte[] {key}).orElseThrow());
      }
    }
  }

  private record LimitedFile(WritableFile file, AtomicLong freeBytes) implements WritableFile {
    @Override
    public void append(Slice data) throws IOException {
      int fitting = Math.clamp(freeBytes.getAndAdd(-data.length()), 0, data.length());
      file.append(data.slice(0, fitting));
      if (fitting < data.length()) {
        throw new FileSystemException("No space left on device");
      }
    }

    @Override
    public void force() throws IOException {
      file.force();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
