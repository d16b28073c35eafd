package dev.kvorum.kvnode.engine.rocksdb;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;

/** Gives the tests of other packages access to this one. */
public final class RocksDbUnderTest {

  private static final long MIB = 1 << 20;

  /** Small enough that tests with some megabytes cause flushes and compactions. */
  public static final RocksDbOptions SMALL = new RocksDbOptions(4 * MIB, 2 * MIB, MIB, 2, 64);

  private RocksDbUnderTest() {}

  public static RocksDbStore open(Path directory) {
    return RocksDbStore.open(directory, SMALL);
  }

  /** Opens the database without the cleanup of a store. */
  static SharedDatabase database(Path directory, List<ColumnFamilyHandle> handles) {
    return SharedDatabase.open(directory, SMALL, new HashSet<>(), handles);
  }

  public static void crash(RocksDbStore store) {
    store.crash();
  }
}
