package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.powerloss.Preload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs engines in a process that has preloaded {@code poordisk.c}. */
@Tag("slow")
@Timeout(600)
class PoorDiskTest {

  private static final long MIB = 1 << 20;

  /** Enough for flushes, but not for a compaction of the replica. */
  private static final long LITTLE_ROOM = 16 * MIB;

  private static final int VALUES = 24;

  enum Claim {
    RESTORES_NEED_NO_LINKS,
    A_START_BEGINS_NO_COMPACTION_WITHOUT_ROOM,
    A_STOP_FLUSHES_AFTER_A_COMPACTION_HAS_FILLED_THE_DISK,
    FLUSHES_WORK_AFTER_A_FLUSH_HAS_FAILED_TOO
  }

  @ParameterizedTest
  @EnumSource
  void holdsOnAPoorDisk(Claim claim, @TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        JavaProcess.of(List.of(), PoorDiskTest.class.getName(), List.of(claim.name()));
    builder.environment().put("LD_PRELOAD", Preload.library("poordisk").toString());
    builder.environment().put("POOR_DISK_DIR", folder.toString());
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  public static void main(String[] arguments) throws Exception {
    switch (Claim.valueOf(arguments[0])) {
      case RESTORES_NEED_NO_LINKS -> restoreInEachEngine();
      case A_START_BEGINS_NO_COMPACTION_WITHOUT_ROOM -> startWithoutRoom();
      case A_STOP_FLUSHES_AFTER_A_COMPACTION_HAS_FILLED_THE_DISK -> stopAfterFailedCompaction();
      case FLUSHES_WORK_AFTER_A_FLUSH_HAS_FAILED_TOO -> flushAfterFailedFlush();
    }
  }

  private static void restoreInEachEngine() {
    int pairs = 70; // RocksDB gets two files
    for (EngineUnderTest kind : EngineUnderTest.values()) {
      try (EngineStore store = kind.open(file(kind.name()));
          Engine engine = store.open(1)) {
        engine.restore(
            IntStream.range(0, pairs).mapToObj(i -> new KeyValue(key(i), value(i))).iterator(), 7);
        for (int i = 0; i < pairs; i++) {
          assertArrayEquals(value(i), engine.get(key(i)).orElseThrow());
        }
      }
    }
  }

  private static void startWithoutRoom() throws IOException {
    try (RocksDbStore store = RocksDbUnderTest.open(file("store"))) {
      var _ = withDueCompaction(store);
    }
    try (RocksDbStore store = RocksDbUnderTest.open(file("store"))) {
      // One thread runs the compactions of all replicas, in the order in which they became due.
      Engine small = store.open(2);
      small.apply(new Batch(1).put(key(0), value(0)));
      small.compact(() -> false);
      assertFalse(Files.exists(file("filled")), "a compaction has filled the disk");

      var _ = store.open(1);
      setFree(1024 * MIB);
      store.maintain(0);
      await("the compaction runs once it has room", () -> tables() < VALUES);
    }
  }

  private static void stopAfterFailedCompaction() throws IOException {
    try (RocksDbStore store = RocksDbUnderTest.open(file("store"))) {
      withFailedCompaction(store).apply(new Batch(100).put(key(0), key(0)));
    }
    try (RocksDbStore store = RocksDbUnderTest.open(file("store"))) {
      assertEquals(100, store.open(1).durableIndex());
    }
  }

  private static void flushAfterFailedFlush() throws IOException {
    try (RocksDbStore store = RocksDbUnderTest.open(file("store"))) {
      Engine engine = withFailedCompaction(store);
      assertTrue(flushes(engine));
      setFree(0);
      assertFalse(flushes(engine));
      setFree(LITTLE_ROOM);
      await("a flush succeeds", () -> flushes(engine));
    }
  }

  private static Engine withFailedCompaction(RocksDbStore store) throws IOException {
    Engine engine = withDueCompaction(store);
    store.maintain(-1024 * MIB); // as if other files took the room after the store's check
    await("a compaction fails", () -> Files.exists(file("filled")) && tables() == VALUES);
    store.maintain(0);
    return engine;
  }

  private static Engine withDueCompaction(RocksDbStore store) throws IOException {
    Engine engine = store.open(1);
    setFree(LITTLE_ROOM);
    store.maintain(LITTLE_ROOM);
    for (int i = 1; i <= VALUES; i++) {
      engine.apply(new Batch(i).put(key(i), value(i)));
      engine.flush();
    }
    return engine;
  }

  private static boolean flushes(Engine engine) {
    try {
      engine.apply(new Batch(engine.appliedIndex() + 1).put(key(0), key(0)));
      engine.flush();
      return true;
    } catch (EngineException e) {
      e.throwUnlessDiskFull();
      return false;
    }
  }

  private static void await(String what, BooleanSupplier holds) {
    for (int tries = 0; !holds.getAsBoolean(); tries++) {
      assertTrue(tries < 60, what);
      LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    }
  }

  private static int tables() {
    return Objects.requireNonNull(file("store").toFile().list((_, name) -> name.endsWith(".sst")))
        .length;
  }

  private static void setFree(long bytes) throws IOException {
    Files.writeString(file("free"), Long.toString(bytes));
  }

  private static Path file(String name) {
    return Path.of(System.getenv("POOR_DISK_DIR"), name);
  }

  private static byte[] key(int number) {
    return new byte[] {(byte) number};
  }

  private static byte[] value(int number) {
    byte[] incompressible = new byte[(int) MIB];
    new SplittableRandom(number).nextBytes(incompressible);
    return incompressible;
  }
}
