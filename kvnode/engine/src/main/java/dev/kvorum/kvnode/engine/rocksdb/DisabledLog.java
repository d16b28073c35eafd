package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.LargeFiles;
import dev.kvorum.kvnode.engine.disk.OwnFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Logger;

/**
 * Turns RocksDB's own log off; its errors reach the node through writes and flushes. The default
 * log gets 11 KiB of options for each new column family, and no setting limits their total size.
 *
 * <p>The level is above that of all lines, so RocksDB's threads never call into the JVM. Such a
 * call could block while the JVM halts, and the process waits for these threads when it exits.
 */
final class DisabledLog extends Logger {

  DisabledLog() {
    super(InfoLogLevel.NUM_INFO_LOG_LEVELS);
  }

  /** Deletes the logs that releases before 0.6.0 have written. */
  static void deleteFiles(Path directory) {
    try {
      for (Path log : OwnFiles.named("LOG(\\.old\\.\\d+)?").list(directory)) {
        LargeFiles.deleteDirectory(log);
      }
    } catch (IOException e) {
      throw FileErrors.of("opening RocksDB in " + directory, e);
    }
  }

  @Override
  protected void log(InfoLogLevel level, String line) {}
}
