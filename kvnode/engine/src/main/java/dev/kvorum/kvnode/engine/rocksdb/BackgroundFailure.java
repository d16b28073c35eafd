package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The error with which RocksDB has stopped all writes, as when a compaction has read a damaged
 * table. Only opening the database again ends it. Thread-safe.
 */
final class BackgroundFailure {
  private static final System.Logger LOG = System.getLogger(BackgroundFailure.class.getName());
  private static final Pattern TABLE = Pattern.compile("/\\d+\\.sst");

  private final RocksDB db;
  private final Path path;
  private volatile @Nullable EngineException failure;

  BackgroundFailure(RocksDB db, Path path) {
    this.db = db;
    this.path = path;
  }

  /** Takes the error of a write or flush. */
  void note(RocksDBException refusal) {
    EngineException translated =
        RocksDbErrors.of("RocksDB in " + path + " takes no more writes", refusal);
    if (failure == null && translated.isDamage()) {
      failure = translated;
    }
  }

  /** Asks by an empty write: replicas that wait for room would never write, and never learn it. */
  void check() {
    try {
      if (failure == null && hasHadErrors()) {
        try (var options = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
            var nothing = new WriteBatch()) {
          db.write(options, nothing);
        }
      }
    } catch (RocksDBException e) {
      note(e);
    }
  }

  /**
   * After a compaction has met a full disk, RocksDB keeps that error until the compaction would
   * fit. Writes and flushes work meanwhile, but RocksDB's own flush at the close doesn't.
   */
  void flushBeforeClose(Collection<ColumnFamily> families) {
    try (var options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      if (failure == null && hasHadErrors()) {
        for (ColumnFamily family : families) {
          db.flush(options, family.handle());
        }
      }
    } catch (RocksDBException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "RocksDB can't flush, so the next start applies more of the node's log: "
              + e.getMessage());
    }
  }

  private boolean hasHadErrors() throws RocksDBException {
    return db.getLongProperty("rocksdb.background-errors") > 0;
  }

  boolean hasHappened() {
    return failure != null;
  }

  void throwIfHappened() {
    EngineException found = failure;
    if (found != null) {
      throw found.again();
    }
  }

  /** The replica whose table the error names. */
  Optional<Long> damagedReplica() {
    EngineException found = failure;
    Matcher table = TABLE.matcher(found == null ? "" : String.valueOf(found.getMessage()));
    if (!table.find()) {
      return Optional.empty();
    }
    return db.getLiveFilesMetaData().stream()
        .filter(file -> file.fileName().equals(table.group()))
        .flatMap(file -> ReplicaName.parse(file.columnFamilyName()).stream())
        .map(ReplicaName::replica)
        .findFirst();
  }
}
