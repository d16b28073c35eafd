package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

class FamilyGrowthTest {

  private static final long MIB = 1 << 20;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "128, 4096, 4, 4",
    "8192, 20, 4, 4",
    "8192, 100, 4, 12",
    "8192, 256, 16, 9",
    "8192, 4096, 32, 12"
  })
  void onlyLargeFamiliesOfLargeValuesGetLargerMemtablesAndMoreRuns(
      int valueBytes, int mebibytes, int memtableMebibytes, int runs) throws RocksDBException {
    var database = open();
    try (ColumnFamilyHandle handle = database.create(new ReplicaName(1, 0))) {
      var growth = new FamilyGrowth(database, handle);
      growth.written((int) (16 * MIB / valueBytes), 16 * MIB);
      growth.adaptTo(mebibytes * MIB, false);
      assertEquals(List.of(memtableMebibytes * MIB, runs), settings(database, handle));

      growth.adaptTo(MIB, false);
      assertEquals(List.of(4 * MIB, 4), settings(database, handle), "after deletions");
    } finally {
      database.release();
    }
  }

  @Test
  void aFamilyOfSmallValuesGetsThemOnlyWhileACopyFillsIt() throws RocksDBException {
    var database = open();
    try (ColumnFamilyHandle handle = database.create(new ReplicaName(1, 0))) {
      var growth = new FamilyGrowth(database, handle);
      growth.writtenCold(64 << 10);
      for (int round = 0; round < FamilyGrowth.COPY_ROUNDS; round++) {
        growth.adaptTo(4096 * MIB, false);
        assertEquals(List.of(32 * MIB, 12), settings(database, handle));
        growth.writtenCold(5_000); // keys expire
      }

      growth.adaptTo(4096 * MIB, false);
      assertEquals(List.of(4 * MIB, 4), settings(database, handle));
    } finally {
      database.release();
    }
  }

  @Test
  void theCompactionsOfASmallFamilyWaitForBackgroundWorkInBulk() throws RocksDBException {
    var database = open();
    try (ColumnFamilyHandle handle = database.create(new ReplicaName(1, 0))) {
      var growth = new FamilyGrowth(database, handle);
      growth.writtenCold(64 << 10);
      growth.adaptTo(8 * MIB, false);
      assertEquals(List.of(4 * MIB, 12), settings(database, handle));
    } finally {
      database.release();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 1, 4", "false, 64, 16", "false, 4096, 32", "true, 1, 32"})
  void aFilledFamilyGetsTheMostRunsAndLargerMemtables(
      boolean isCopied, int mebibytes, int memtableMebibytes) throws RocksDBException {
    var database = open();
    try (ColumnFamilyHandle handle = database.create(new ReplicaName(1, 0))) {
      var growth = new FamilyGrowth(database, handle);
      growth.writtenCold(isCopied ? MIB : 0);
      growth.adaptTo(mebibytes * MIB, true);
      assertEquals(List.of(memtableMebibytes * MIB, 32), settings(database, handle));
    } finally {
      database.release();
    }
  }

  private SharedDatabase open() {
    return SharedDatabase.open(
        directory,
        RocksDbOptions.DEFAULT.withMemory(65 * MIB, 106 * MIB),
        new HashSet<>(),
        new ArrayList<>());
  }

  private static List<Number> settings(SharedDatabase database, ColumnFamilyHandle handle)
      throws RocksDBException {
    var options = database.db().getOptions(handle);
    return List.of(options.writeBufferSize(), options.level0FileNumCompactionTrigger());
  }
}
