package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineException.Reason;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native code from {@code java.library.path}, where the build has unpacked it.
 *
 * <p>If it is missing there, each start unpacks it from the jar into {@code ROCKSDB_SHAREDLIB_DIR}
 * or, if that is not set, into the temporary directory. The directory must be writable and not
 * mounted noexec: with a read-only root file system, mount an emptyDir there.
 */
final class RocksDbLibrary {

  private RocksDbLibrary() {}

  static void load() {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | LinkageError e) {
      String directory =
          System.getenv()
              .getOrDefault("ROCKSDB_SHAREDLIB_DIR", System.getProperty("java.io.tmpdir"));
      throw new EngineException(
          Reason.NATIVE_LIBRARY,
          "RocksDB's native library can't be unpacked into or loaded from "
              + directory
              + ": set ROCKSDB_SHAREDLIB_DIR to a directory that is writable and not mounted noexec"
              + " ("
              + e.getMessage()
              + ")",
          e);
    }
  }
}
