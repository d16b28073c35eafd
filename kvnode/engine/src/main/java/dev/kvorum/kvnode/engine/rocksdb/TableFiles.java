package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.engine.disk.EngineFileNames;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.OwnFiles;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Fills a new column family with table files that are written here. Each pair reaches the disk
 * once, and passes neither a memtable nor a compaction, which the other families need.
 */
final class TableFiles {

  /** RocksDB leaves files with this ending alone. */
  private static final String SUFFIX = ".restore";

  /** Of the pairs in one file. The writer keeps that file's index and filter in memory. */
  private static final StepSize FILE_BYTES =
      new StepSize("bytes of an ingested file", 64 << 20, 512);

  private TableFiles() {}

  /** A start drops the family unless a batch was applied to it afterwards. */
  static void fill(ColumnFamily family, Iterator<KeyValue> pairs) {
    SharedDatabase database = family.database();
    List<String> files = new ArrayList<>();
    try (Options options = database.tableOptions();
        var writing = new EnvOptions(database.dbOptions())) {
      while (pairs.hasNext()) {
        files.add(database.path().resolve(family.name() + "-" + files.size() + SUFFIX).toString());
        try (var writer = new SstFileWriter(writing, options)) {
          writer.open(files.getLast());
          write(writer, pairs);
        }
      }
      if (!files.isEmpty()) {
        ingest(family, files);
      }
    } catch (RocksDBException e) {
      database.failure().note(e);
      throw RocksDbErrors.of("restoring " + family, e);
    } finally {
      delete(files.stream().map(Path::of).toList());
    }
  }

  /** Deletes the files of restores that a crash has interrupted. */
  static void deleteUnfinished(Path directory) {
    try {
      delete(OwnFiles.named(EngineFileNames.RESTORED_TABLE).list(directory));
    } catch (IOException e) {
      throw FileErrors.of("opening RocksDB in " + directory, e);
    }
  }

  private static void ingest(ColumnFamily family, List<String> files) throws RocksDBException {
    RocksDB db = family.database().db();
    try (var adding = new IngestExternalFileOptions()) {
      // No view sees the family yet, and its pairs are older than all that will be written.
      adding.setSnapshotConsistency(false);
      try {
        db.ingestExternalFile(family.handle(), files, adding.setMoveFiles(true));
      } catch (RocksDBException e) {
        if (!String.valueOf(e.getMessage()).contains("while link file")) {
          throw e;
        }
        // Linux answers EPERM on a file system without hard links, and RocksDB doesn't copy then.
        // Copying one file at a time needs little extra room.
        for (String file : files) {
          db.ingestExternalFile(family.handle(), List.of(file), adding.setMoveFiles(false));
          delete(List.of(Path.of(file)));
        }
      }
    }
  }

  private static void write(SstFileWriter writer, Iterator<KeyValue> pairs)
      throws RocksDBException {
    for (long bytes = 0; bytes < FILE_BYTES.get() && pairs.hasNext(); ) {
      KeyValue pair = pairs.next();
      writer.put(StoredKey.of(pair.key()), pair.value());
      bytes += pair.key().length + pair.value().length;
    }
    writer.finish();
  }

  private static void delete(Iterable<Path> files) {
    for (Path file : files) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        throw FileErrors.of("deleting " + file, e);
      }
    }
  }
}
