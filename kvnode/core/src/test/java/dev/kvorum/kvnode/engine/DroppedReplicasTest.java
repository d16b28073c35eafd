package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.HeapHistogram;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store keeps nothing of the replicas that it has dropped. */
@Tag("slow")
class DroppedReplicasTest {

  private static final int CYCLES = 20;
  private static final byte[] KEY = {'k'};

  /** RocksDB begins a new manifest at this size. */
  private static final long MANIFEST_BYTES_MAX = 4 << 20;

  @TempDir private Path directory;
  private long replica;

  @ParameterizedTest
  @EnumSource
  void heapAndFilesDoNotGrowWithDroppedReplicas(EngineUnderTest kind) throws Exception {
    try (EngineStore store = kind.open(directory)) {
      createAndDrop(store, CYCLES);
      LongSummaryStatistics young = fileSizes();
      HeapHistogram before = HeapHistogram.take();

      createAndDrop(store, 10 * CYCLES);

      HeapHistogram after = HeapHistogram.take();
      LongSummaryStatistics old = fileSizes();
      // The files of the last replicas may still wait for their deletion.
      assertAll(
          () -> assertEquals(Map.of(), after.grownSince(before, 8 * CYCLES)),
          () -> assertTrue(old.getCount() < young.getCount() + 20, young + " became " + old),
          () -> assertTrue(old.getSum() < young.getSum() + 50_000, young + " became " + old));
    }
  }

  private void createAndDrop(EngineStore store, int cycles) {
    for (int i = 0; i < cycles; i++) {
      try (Engine engine = store.open(++replica)) {
        engine.restore(List.of(new KeyValue(KEY, KEY)).iterator(), 1);
        engine.apply(new Batch(2).put(KEY, KEY));
        engine.flush();
        try (View view = engine.view();
            Cursor cursor = view.scan(KeyRange.ALL, Direction.FORWARD)) {
          assertTrue(cursor.hasNext());
        }
      }
      store.drop(replica);
      store.maintain(0);
    }
  }

  private LongSummaryStatistics fileSizes() {
    return tree(directory.toFile())
        .filter(
            file -> !file.getName().startsWith("MANIFEST") || file.length() > MANIFEST_BYTES_MAX)
        .mapToLong(File::length)
        .summaryStatistics();
  }

  /** Unlike {@code Files.walk}, this tolerates files that are deleted meanwhile. */
  private static Stream<File> tree(File root) {
    return Stream.concat(
        Stream.of(root),
        Stream.ofNullable(root.listFiles()).flatMap(Stream::of).flatMap(DroppedReplicasTest::tree));
  }
}
