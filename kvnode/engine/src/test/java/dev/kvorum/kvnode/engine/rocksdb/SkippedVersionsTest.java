package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedVersionsTest {

  @Test
  void scansCountReplacedValuesUntilACompaction(@TempDir Path directory) {
    SharedDatabase database = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily family = ColumnFamily.create(new ReplicaName(1, 0), database);
    try {
      write(family, 1);
      assertEquals(0, skippedByScans(family));

      for (int version = 2; version <= 5; version++) {
        write(family, version);
      }
      // 2,000 scans step over 4 replaced values of each of 10 keys.
      assertEquals(80_000, skippedByScans(family), 40_000);

      family.compact(() -> false);
      assertEquals(0, skippedByScans(family));
    } finally {
      family.release();
      database.release();
    }
  }

  private static void write(ColumnFamily family, int index) {
    var batch = new Batch(index);
    for (byte key = 1; key <= 10; key++) {
      batch.put(new byte[] {1, key}, new byte[1]);
    }
    family.apply(batch);
  }

  private static long skippedByScans(ColumnFamily family) {
    assertTrue(family.tryAcquire());
    try (var view = new RocksDbView(family)) {
      for (int i = 0; i < 2_000; i++) {
        try (Cursor pairs = view.scan(KeyRange.prefix(new byte[] {1}), Direction.FORWARD)) {
          pairs.forEachRemaining(_ -> {});
        }
      }
    }
    return family.skippedVersions().sum();
  }
}
