package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Heap, disk and the work of scans with the engines of the smallest pod. */
@ParameterizedClass
@EnumSource(names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
class EngineGrowthTest {

  private static final int MIB = 1 << 20;

  private final EngineKind kind;
  private final HeapBudget heap = HeapBudget.ofHeap(54 * MIB);
  private final SplittableRandom random = new SplittableRandom(1);
  @TempDir private Path folder;
  @AutoClose private Engines engines;
  private Engine engine;

  EngineGrowthTest(EngineKind kind) {
    this.kind = kind;
  }

  @BeforeEach
  void open() throws IOException {
    engines = new Engines(folder, 9 * MIB, 9 * MIB, heap, new NodeThreads());
    engine = engines.open(kind, 1);
  }

  @ParameterizedTest
  @EnumSource
  void scansOfQueuesDoNotWalkOverFinishedJobs(Direction direction) {
    for (int job = 0; job < 400; job++) {
      for (String queue : List.of("a/", "b/", "c/")) {
        engine.apply(new Batch(1).put(key(queue, job), value(8)));
        try (View view = engine.view();
            Cursor jobs =
                view.scan(KeyRange.prefix(queue.getBytes(StandardCharsets.UTF_8)), direction)) {
          assertArrayEquals(key(queue, job), jobs.next().key());
          assertFalse(jobs.hasNext());
          assertTrue(jobs.skippedDeletions() <= 16, jobs.skippedDeletions() + " at job " + job);
          assertTrue(job != 10 || jobs.skippedDeletions() == 10, "the engine counts them");
        }
        engine.apply(new Batch(1).delete(key(queue, job)));
      }
      if (job % 150 == 149) {
        engine.flush();
      }
    }
  }

  @Test
  void deletedPairsAreEstimatedAndTheirSpaceIsGivenBack() throws Exception {
    for (int i = 0; i < 800; i++) {
      engine.apply(new Batch(1).put(key("k", i), value(10_000)).put(key("index", i), value(8)));
    }
    engine.flush();
    assertNoGarbage();
    for (int i = 0; i < 800; i++) {
      if (i % 8 != 0) {
        engine.apply(new Batch(2).delete(key("k", i)));
      }
    }
    assertTrue(engine.liveBytes() < engine.allocatedBytes() / 2, "is " + engine.liveBytes());
    engine.compact(() -> false);
    assertNoGarbage();
    for (int waits = 0;
        bytesIn(folder.toFile()) >= 2 * MIB;
        waits++) { // RocksDB deletes files in steps
      assertTrue(waits < 100, "is " + bytesIn(folder.toFile()));
      Thread.sleep(50);
    }
    engines.close();
    open();
    assertEquals(2, engine.appliedIndex());
    for (int i = 0; i < 800; i++) {
      assertEquals(i % 8 == 0, engine.get(key("k", i)).isPresent());
    }
  }

  @Test
  @Tag("slow")
  void cachesAndBuffersShowInTheirShareAndGiveBackWhatOthersNeed() {
    HeapAccount account = heap.account(HeapShare.ENGINE_BUFFERS);
    for (int replica = 2; replica < 26; replica++) {
      Engine next = engines.open(kind, replica);
      for (int i = 0; i < 50; i++) {
        next.apply(new Batch(1).put(key("k", i), value(10_000)));
        assertTrue(account.usedBytes() <= account.limitBytes());
      }
    }
    HeapAccount other = heap.account(HeapShare.REQUESTS);
    other.add(heap.bytes());
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          do {
            engines.maintain();
          } while (account.usedBytes() > account.guaranteedBytes() * 3 / 4);
        });
    assertTrue(account.usedBytes() > MIB, "is " + account.usedBytes());
  }

  /** A compaction in the background may change the size between two calls. */
  private static long bytesIn(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(EngineGrowthTest::bytesIn).sum();
  }

  private void assertNoGarbage() {
    long sizeBytes;
    long liveBytes;
    do {
      sizeBytes = engine.sizeBytes();
      liveBytes = engine.liveBytes();
    } while (sizeBytes != engine.sizeBytes());
    assertEquals(sizeBytes, liveBytes);
  }

  private static byte[] key(String prefix, int number) {
    return (prefix + (100_000 + number)).getBytes(StandardCharsets.UTF_8);
  }

  private byte[] value(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return value;
  }
}
