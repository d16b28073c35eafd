package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.KeptFiles;
import dev.kvorum.kvnode.engine.disk.OwnFiles;
import dev.kvorum.kvnode.engine.disk.RecordLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Keeps RocksDB from making damage worse: when it opens, it deletes each table that its manifest
 * doesn't name.
 */
final class OpeningChecks {

  /** A crash while the database is created may leave it without CURRENT. */
  private static final String FIRST_MANIFEST = "MANIFEST-000001";

  private OpeningChecks() {}

  /**
   * Checks the manifest for the one kind of damage that RocksDB doesn't report: it reads a chunk of
   * a type that it doesn't expect there in an endless loop. The records are not verified here,
   * because several are written before a force, and only RocksDB knows which of them a power cut
   * may take.
   */
  static void checkManifest(Path path) {
    try {
      Optional<RecordLog> manifest = RecordLog.manifestIn(path);
      manifest.ifPresent(RecordLog::refuseUnknownTypes);
      if (manifest.isEmpty()
          && !files(path, "\\d+\\.sst|MANIFEST-\\d+").stream()
              .allMatch(file -> file.endsWith(FIRST_MANIFEST))) {
        throw new IllegalStateException("the file CURRENT is gone");
      }
    } catch (IOException e) {
      throw FileErrors.of("opening RocksDB in " + path, e);
    } catch (IllegalStateException e) {
      throw RocksDbErrors.damaged("opening RocksDB in " + path, e);
    }
  }

  /**
   * A manifest that has lost its end looks whole. Its newer tables become {@link KeptFiles}.
   *
   * @return the tables that the manifest lists
   */
  static List<LiveFileMetaData> keepUnlistedTables(
      Path path, DBOptions options, List<ColumnFamilyDescriptor> families) throws RocksDBException {
    try {
      Set<Path> tables = files(path, "\\d+\\.sst");
      List<LiveFileMetaData> listed =
          tables.isEmpty() ? List.of() : listedTables(path, options, families);
      listed.forEach(table -> tables.remove(Path.of(path.toString(), table.fileName())));
      if (!tables.isEmpty()) {
        for (Path manifest : files(path, "MANIFEST-\\d+")) {
          KeptFiles.link(path, manifest);
        }
      }
      for (Path table : tables) {
        KeptFiles.move(path, table);
      }
      return listed;
    } catch (IOException e) {
      throw FileErrors.of("opening RocksDB in " + path, e);
    }
  }

  /**
   * A manifest that ends inside a restore makes the family look unfinished, and the store drops it.
   * The table with its applied index is unlisted then, and kept already. Without kept files the
   * restore did fail, perhaps on a full disk, and its next attempt needs the room.
   */
  static void keepTablesOfUnfinished(ColumnFamily family) {
    Path path = family.database().path();
    try {
      if (KeptFiles.existIn(path)) {
        for (LiveFileMetaData table : family.database().db().getLiveFilesMetaData()) {
          if (Arrays.equals(table.columnFamilyName(), family.name().bytes())) {
            KeptFiles.link(path, Path.of(path.toString(), table.fileName()));
          }
        }
      }
    } catch (IOException e) {
      throw FileErrors.of("opening RocksDB in " + path, e);
    }
  }

  /** Opens the database a first time, for reading: only that deletes nothing. */
  private static List<LiveFileMetaData> listedTables(
      Path path, DBOptions options, List<ColumnFamilyDescriptor> families) throws RocksDBException {
    try (RocksDB database =
        RocksDB.openReadOnly(options, path.toString(), families, new ArrayList<>())) {
      return database.getLiveFilesMetaData();
    }
  }

  private static Set<Path> files(Path directory, String names) throws IOException {
    return new HashSet<>(OwnFiles.named(names).list(directory));
  }
}
