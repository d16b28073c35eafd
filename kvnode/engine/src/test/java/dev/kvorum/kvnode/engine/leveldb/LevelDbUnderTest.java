package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.MemoryShare;
import java.nio.file.Path;
import org.iq80.leveldb.DB;

/** Gives the tests of other packages access to this one. */
public final class LevelDbUnderTest {

  static final int FILES_MAX = 1024;

  private LevelDbUnderTest() {}

  /** Small enough that tests with some megabytes cause flushes and compactions. */
  public static LevelDbTables small() {
    return within(256 << 10);
  }

  public static LevelDbTables within(long bytes) {
    return new LevelDbTables(memory(MemoryShare.of(bytes)), FILES_MAX);
  }

  static LevelDbTables.Memory memory(MemoryShare each) {
    return new LevelDbTables.Memory(each, each, each, Long.MAX_VALUE);
  }

  static LevelDbTable table(Path directory, DB database) {
    return new LevelDbTable(
        directory,
        database,
        new MemtableBudget(MemoryShare.of(4 << 20)),
        new DirectorySize(directory));
  }
}
