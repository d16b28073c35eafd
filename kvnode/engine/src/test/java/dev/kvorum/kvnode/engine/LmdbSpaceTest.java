package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.buffered.BufferedStore;
import dev.kvorum.kvnode.engine.lmdb.LmdbTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copy that shrinks a file of LMDB, and the limit for its commits. */
class LmdbSpaceTest {

  private static final int KEYS = 2_000;

  @TempDir private Path directory;
  @TempDir private Path crashes;
  private final SplittableRandom random = EngineSeeds.random("LmdbSpaceTest");
  private final EngineModel model = new EngineModel();

  @Test
  void flushesBetweenSlicesReachTheCopyAndACrashThereLosesNothing() {
    try (EngineStore store = EngineUnderTest.LMDB.open(directory)) {
      Engine engine = halfDeleted(store);
      long before = engine.allocatedBytes();
      EngineModel oldModel = model.copy();
      try (View old = engine.view()) {
        engine.compact(
            () -> {
              change(engine, 30);
              engine.flush();
              assertACrashLosesNothing();
              change(engine, 5);
              return false;
            });
        oldModel.assertSame(old);
      }
      assertTrue(engine.allocatedBytes() < before * 3 / 4);
      try (View view = engine.view()) {
        model.assertSame(view);
      }
      engine.flush();
      assertACrashLosesNothing();
    }
  }

  @Test
  void aCancelledCopyIsDeleted() {
    try (EngineStore store = EngineUnderTest.LMDB.open(directory)) {
      var slices = new AtomicInteger();
      halfDeleted(store).compact(() -> slices.incrementAndGet() > 2);
      assertEquals(Set.of("LOCK", "r1"), Set.of(directory.toFile().list()));
      assertACrashLosesNothing();
    }
  }

  @Test
  void scatteredChangesAreFlushedBeforeTheirPagesExceedTheLimit() {
    try (EngineStore store =
        BufferedStore.open(
            directory,
            new LmdbTables(() -> 100 * 4096),
            MemoryShare.of(1 << 30),
            Thread.ofPlatform().factory())) {
      Engine engine = halfDeleted(store);
      for (int i = 0; i < 500; i++) {
        change(engine, 1);
        assertTrue(engine.appliedIndex() - engine.durableIndex() <= 200);
      }
    }
  }

  private Engine halfDeleted(EngineStore store) {
    Engine engine = store.open(1);
    var puts = new Batch(1);
    var deletions = new Batch(2);
    for (int key = 0; key < KEYS; key++) {
      puts.put(key(key), new byte[4_000]);
      deletions.delete(key(key / 2 * 2));
    }
    for (Batch batch : List.of(puts, deletions)) {
      engine.apply(batch);
      model.apply(batch);
      engine.flush();
    }
    return engine;
  }

  private void change(Engine engine, int keys) {
    var batch = new Batch(engine.appliedIndex() + 1);
    for (int i = 0; i < keys; i++) {
      byte[] key = key(random.nextInt(KEYS));
      batch.add(
          random.nextBoolean() ? new Batch.Delete(key) : new Batch.Put(key, key(random.nextInt())));
    }
    engine.apply(batch);
    model.apply(batch);
  }

  private void assertACrashLosesNothing() {
    Path image = crashes.resolve("at" + model.appliedIndex());
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, image.resolve(directory.relativize(file)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try (EngineStore store = EngineUnderTest.LMDB.open(image);
        View view = store.open(1).view()) {
      model.assertSame(view);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
