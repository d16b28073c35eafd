package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.disk.GarbageEstimate;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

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
        engine.apply(batch(index, index == 1 ? 3_000 : 200));
        store.maintain(0);
      }
      assertEquals(files, tables(directory));

      IntStream.range(0, FillDetector.END_ROUNDS).forEach(_ -> store.maintain(0));

      while (tables(directory) > RocksDbTuning.RUNS || store.stats().memtableBytes() > 100_000) {
        Thread.sleep(20);
      }
    }
  }

  /**
   * A stalled disk ends all fillings. Four unflushed memtables delay writes, and five stop them.
   */
  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2", "2, 3", "3, 4", "4, 4", "5, 5"})
  @Timeout(60)
  void theEndOfAFillingBeginsAFlushOnlyIfThatCanNotStopWrites(
      int unflushedBefore, int unflushedAfter, @TempDir Path directory) throws Exception {
    SharedDatabase database =
        SharedDatabase.open(directory, RocksDbOptions.DEFAULT, new HashSet<>(), new ArrayList<>());
    ColumnFamily family = ColumnFamily.create(new ReplicaName(1, 0), database);
    try (var withoutWaiting = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      family.apply(batch(1, 3_000));
      family.adaptCompactions(Long.MAX_VALUE, 0);
      family.flush();
      database.db().pauseBackgroundWork();
      family.apply(batch(2, 0));
      for (int unflushed = 1; unflushed <= unflushedBefore; unflushed++) {
        database.db().flush(withoutWaiting, family.handle());
        if (count(family, "is-write-stopped") == 0) {
          family.apply(new Batch(2 + unflushed));
        }
      }

      for (int round = 0; round <= FillDetector.END_ROUNDS; round++) {
        family.adaptCompactions(Long.MAX_VALUE, 0);
      }

      assertEquals(unflushedAfter, count(family, "num-immutable-mem-table"));
    } finally {
      database.db().continueBackgroundWork();
      family.release();
      database.release();
    }
  }

  private static long count(ColumnFamily family, String property) throws RocksDBException {
    return family.database().db().getLongProperty(family.handle(), "rocksdb." + property);
  }

  private static Batch batch(int index, int valueBytes) {
    var batch = new Batch(index);
    for (int i = 0; i < CHANGES; i++) {
      batch.put(ByteBuffer.allocate(8).putInt(index).putInt(i).array(), new byte[valueBytes]);
    }
    return batch;
  }

  private static long tables(Path directory) {
    return Stream.of(directory.toFile().list()).filter(name -> name.endsWith(".sst")).count();
  }

  private void round(int addedKibibytes, int freedKibibytes) {
    fill.written(CHANGES, new GarbageEstimate.Sample(addedKibibytes << 10, freedKibibytes << 10));
    fill.endRound();
  }
}
