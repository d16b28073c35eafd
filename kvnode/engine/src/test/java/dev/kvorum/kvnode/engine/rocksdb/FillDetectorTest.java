package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.disk.GarbageEstimate;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FillDetectorTest {

  private static final int CHANGES = 4_000;

  private final FillDetector fill = new FillDetector();

  @ParameterizedTest
  @CsvSource({
    "1024, 0, 0, 0, true",
    "1024, 100, 400, 5, true",
    "400, 0, 0, 0, false",
    "1024, 300, 0, 0, false",
    "1024, 0, 1000, 0, false",
    "1024, 0, 0, 100, false"
  })
  void aFilledFamilyGrowsQuicklyLosesLittleAndIsHardlyRead(
      int addedKibibytes, int freedKibibytes, int gets, int scans, boolean isFilling) {
    for (int i = 0; i < 30; i++) {
      IntStream.range(0, gets).forEach(_ -> fill.countGet());
      IntStream.range(0, scans).forEach(_ -> fill.countScan());
      round(addedKibibytes, freedKibibytes);
    }
    assertEquals(isFilling, fill.isFilling());
  }

  @Test
  void largeValuesNowAndThenAreNoFilling() {
    for (int i = 0; i < 30; i++) {
      round(2048, 0);
      assertFalse(fill.isFilling());
      IntStream.range(0, FillDetector.END_ROUNDS).forEach(_ -> round(0, 0));
    }
  }

  @Test
  void aFillingOutlastsSlowRoundsAndShortPauses() {
    round(8192, 0);
    for (int i = 0; i < 10; i++) {
      IntStream.range(1, FillDetector.END_ROUNDS).forEach(_ -> round(0, 0));
      assertTrue(fill.isFilling());
      round(100, 0);
    }
    IntStream.range(0, FillDetector.END_ROUNDS).forEach(_ -> round(0, 0));
    assertFalse(fill.isFilling());
  }

  @Test
  @Timeout(60)
  void aFamilyIsCompactedOnlyWhenItsFillingHasEnded(@TempDir Path directory) throws Exception {
    try (var store = RocksDbStore.open(directory, RocksDbOptions.DEFAULT)) {
      Engine engine = store.open(1);
      int files = 3 * RocksDbTuning.RUNS;
      for (int index = 1; index <= files + 1; index++) {
        engine.flush();
        var batch = new Batch(index);
        for (int i = 0; i < CHANGES; i++) {
          batch.put(
              ByteBuffer.allocate(8).putInt(index).putInt(i).array(),
              new byte[index == 1 ? 3_000 : 200]);
        }
        engine.apply(batch);
        store.maintain(0);
      }
      assertEquals(files, tables(directory));

      IntStream.range(0, FillDetector.END_ROUNDS).forEach(_ -> store.maintain(0));

      while (tables(directory) > RocksDbTuning.RUNS || store.stats().memtableBytes() > 100_000) {
        Thread.sleep(20);
      }
    }
  }

  private static long tables(Path directory) {
    return Stream.of(directory.toFile().list()).filter(name -> name.endsWith(".sst")).count();
  }

  private void round(int addedKibibytes, int freedKibibytes) {
    fill.written(CHANGES, new GarbageEstimate.Sample(addedKibibytes << 10, freedKibibytes << 10));
    fill.endRound();
  }
}
