package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * A scan of much more than the cache holds doesn't evict the indexes and filters that every get
 * needs.
 */
class GetsBesideScansTest {

  private static final int KEYS = 60_000;
  private static final int VALUE_BYTES = 1_000;

  /** Pairs to scan between gets: twice the size of the cache. */
  private static final int SCANNED = 12_000;

  private static final int ROUNDS = 40;
  private static final int GETS = 50;

  /** Less than the keys of one block of an index or filter. */
  private static final int WARM_UP_STEP = 100;

  @TempDir private Path directory;

  @Test
  @Tag("slow")
  void getsFindIndexesAndFiltersInTheCache() throws RocksDBException {
    SharedDatabase sharedDatabase = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily columnFamily = ColumnFamily.create(new ReplicaName(1, 0), sharedDatabase);
    fill(columnFamily);
    sharedDatabase.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
    SplittableRandom random = new SplittableRandom(1);
    for (int key = 0; key < KEYS; key += WARM_UP_STEP) {
      get(columnFamily, key); // loads all of them into the cache
    }
    long blocks = 0;
    long cpuNanos = 0;
    try (RocksIterator scan = columnFamily.iterator(sharedDatabase.reads())) {
      for (int round = 0; round < ROUNDS; round++) {
        scan(scan);
        PerfContext counts = sharedDatabase.db().getPerfContext();
        counts.reset();
        long begun = cpu();
        random.ints(GETS, 0, KEYS).forEach(key -> get(columnFamily, key));
        cpuNanos += cpu() - begun;
        blocks += counts.getIndexBlockReadCount() + counts.getFilterBlockReadCount();
      }
    } finally {
      sharedDatabase.db().setPerfLevel(PerfLevel.DISABLE);
      columnFamily.release();
      sharedDatabase.release();
    }
    System.out.printf(
        "a get beside a scan: %.1f us of CPU, %d index and filter blocks read%n",
        cpuNanos / 1e3 / ROUNDS / GETS, blocks);
    assertTrue(blocks < ROUNDS, blocks + " index and filter blocks were read again");
  }

  private static void fill(ColumnFamily columnFamily) {
    SplittableRandom random = new SplittableRandom(0);
    for (int key = 0; key < KEYS; key++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      columnFamily.apply(new Batch(key + 1).put(name(key), value));
    }
    columnFamily.flush();
    // A compaction in the background would replace files whose blocks are in the cache.
    columnFamily.compact(() -> false);
  }

  private static void get(ColumnFamily columnFamily, int key) {
    assertTrue(columnFamily.get(columnFamily.database().reads(), name(key)).isPresent());
  }

  private static void scan(RocksIterator scan) {
    for (int pair = 0; pair < SCANNED; pair++) {
      if (!scan.isValid()) {
        scan.seekToFirst();
      }
      scan.value();
      scan.next();
    }
  }

  /** Keys don't begin with 0, because {@code StoredKey} encodes those differently. */
  private static byte[] name(int key) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put((byte) 1).putInt(key).array();
  }

  private static long cpu() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
