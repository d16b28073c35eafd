package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** A get reads few bytes of a file with a large filter, and compactions mind the free space. */
@Tag("slow")
class LargeFilesTest {

  private static final int MIB = 1 << 20;
  private static final int KEYS = 100_000;
  private static final int GETS = 500;
  private static final ReplicaName NAME = new ReplicaName(1, 0);

  @TempDir private Path directory;
  private SharedDatabase database;
  private ColumnFamily family;

  /** With the index and filter of 0.2.0, but so many bits for a key that the filter has 1.25 MB. */
  @BeforeEach
  void writeUnpartitionedFile() throws RocksDBException {
    RocksDbLibrary.load();
    try (var bloom = new BloomFilter(100);
        var options =
            new ColumnFamilyOptions()
                .setCompactionStyle(CompactionStyle.UNIVERSAL)
                .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(bloom));
        var writes = new WriteOptions().setDisableWAL(true);
        RocksDB db = RocksDB.open(directory.toString());
        ColumnFamilyHandle handle =
            db.createColumnFamily(new ColumnFamilyDescriptor(NAME.bytes(), options))) {
      for (int key = 0; key < KEYS; key++) {
        db.put(handle, writes, key(key), new byte[8]);
      }
      db.compactRange(handle);
    }
  }

  @AfterEach
  void close() {
    family.release();
    database.release();
  }

  @Test
  void anOldFilterStaysInTheCacheOfTheSmallestPod() {
    open(23 * MIB, 19 * MIB);
    assertGetsReadLittle();
  }

  @Test
  void oldFilesArePartitionedIfTheirFiltersDoNotFit() {
    open(MIB, MIB);
    assertTrue(family.unpartitionedBytes() > MIB);
    try (var upgrade = new IndexMigration(MIB)) {
      upgrade.advance(List.of(family), Long.MAX_VALUE);
      // On this thread: another one would crash the JVM if it outlived the database.
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (family.unpartitionedBytes() > 0) {
        assertTrue(System.nanoTime() - deadline < 0, "the old file is still there");
      }
    }
    assertGetsReadLittle();
  }

  @Test
  void aGetReadsLittleOfANewFilterThatIsLargerThanTheCache() throws RocksDBException {
    open(64 * MIB, 64 * MIB);
    try (var writes = new WriteOptions().setDisableWAL(true)) {
      for (int key = 1_000_000; key < 2_700_000; key++) {
        database.db().put(family.handle(), writes, key(key), new byte[0]);
      }
    }
    database.db().compactRange(family.handle());
    close();
    open(MIB, MIB);
    assertGetsReadLittle();
  }

  @Test
  void backgroundCompactionsPauseWhileTheyWouldNotFit() throws RocksDBException {
    open(MIB, MIB);
    family.adaptCompactions(family.sizeBytes(), MIB);
    assertTrue(database.db().getOptions(family.handle()).disableAutoCompactions());
    family.adaptCompactions(family.sizeBytes() + MIB, MIB);
    assertFalse(database.db().getOptions(family.handle()).disableAutoCompactions());
  }

  private void open(long blockCacheBytes, long writeBufferBytes) {
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    database =
        SharedDatabase.open(
            directory,
            RocksDbOptions.DEFAULT.withMemory(blockCacheBytes, writeBufferBytes),
            new HashSet<>(),
            handles);
    family = new ColumnFamily(NAME, database, handles.get(1));
  }

  private void assertGetsReadLittle() {
    database.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
    database.db().getPerfContext().reset();
    for (int key = 0; key < KEYS; key += KEYS / GETS) {
      assertTrue(family.get(database.reads(), key(key)).isPresent());
    }
    long bytes = database.db().getPerfContext().getBlockReadByte() / GETS;
    database.db().setPerfLevel(PerfLevel.DISABLE);
    assertTrue(bytes < 16_000, "a get reads " + bytes + " bytes");
  }

  private static byte[] key(int number) {
    return ("user/" + number).getBytes(StandardCharsets.UTF_8);
  }
}
