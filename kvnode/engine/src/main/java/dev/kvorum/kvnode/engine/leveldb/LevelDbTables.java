package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.MemoryShare;
import dev.kvorum.kvnode.engine.buffered.Table;
import dev.kvorum.kvnode.engine.buffered.TableBuilder;
import dev.kvorum.kvnode.engine.buffered.TableLibrary;
import dev.kvorum.kvnode.engine.disk.KeptFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.env.File;
import org.iq80.leveldb.env.RandomInputFile;
import org.iq80.leveldb.env.WritableFile;
import org.iq80.leveldb.impl.DbImpl;
import org.iq80.leveldb.impl.Filename;
import org.iq80.leveldb.table.BlockHandleSliceWeigher;
import org.iq80.leveldb.table.BloomFilterPolicy;
import org.iq80.leveldb.table.CacheKey;
import org.iq80.leveldb.util.ILRUCache;
import org.iq80.leveldb.util.LRUCache;
import org.iq80.leveldb.util.Slice;

/** Creates and opens LevelDB databases that share one block cache and the limits for their heap. */
public final class LevelDbTables implements TableLibrary {

  private static final int BLOOM_BITS_PER_KEY = 10;

  /**
   * With less memory for open files, filters would displace the indexes, and gets would read both
   * again and again.
   */
  private static final long FILTERS_FROM_BYTES = 8 << 20;

  private final ILRUCache<CacheKey, Slice> blocks;
  private final MemtableBudget memtables;
  private final OpenTableFiles openFiles;
  private final boolean hasFilters;
  private final UnaryOperator<WritableFile> disk;

  /**
   * The heap of all databases together.
   *
   * @param blocks taken at once and for good
   * @param memtables exceeded by the changes of running commits
   * @param openFilesBytesMax the highest limit that {@code openFiles} may have
   */
  public record Memory(
      MemoryShare blocks, MemoryShare memtables, MemoryShare openFiles, long openFilesBytesMax) {}

  /**
   * @param filesMax table files that all databases together keep open
   */
  public LevelDbTables(Memory memory, int filesMax) {
    this(memory, filesMax, UnaryOperator.identity());
  }

  /**
   * @param disk wraps each file that is written
   */
  LevelDbTables(Memory memory, int filesMax, UnaryOperator<WritableFile> disk) {
    this.disk = disk;
    int blockBytes = Math.clamp(memory.blocks().limitBytes(), 0, Integer.MAX_VALUE);
    memory.blocks().add(blockBytes);
    blocks = LRUCache.createCache(blockBytes, new BlockHandleSliceWeigher());
    memtables = new MemtableBudget(memory.memtables());
    hasFilters = memory.openFilesBytesMax() >= FILTERS_FROM_BYTES;
    // The library reads a file's footer and index, then its list of filters and the filter.
    openFiles = new OpenTableFiles(memory.openFiles(), filesMax, hasFilters ? 4 : 2);
  }

  @Override
  public String name() {
    return "LevelDB";
  }

  @Override
  public Table open(Path directory) {
    return new ReopeningTable(mayDelete -> openVerified(directory, mayDelete));
  }

  @Override
  public TableBuilder create(Path directory) {
    return new LevelDbTableBuilder(table(directory, List.of(), () -> true));
  }

  @Override
  public void trim() {
    openFiles.trim();
  }

  private LevelDbTable openVerified(Path directory, BooleanSupplier mayDelete) {
    List<byte[]> split;
    try {
      LogVerifier.Found found = LogVerifier.check(directory);
      split = SplitKeys.in(found.levels());
      if (mayDelete.getAsBoolean()) { // otherwise an instance in this process has torn the log
        for (Path log : found.tornLogs()) {
          KeptFiles.link(Objects.requireNonNull(directory.getParent()), log);
        }
      }
    } catch (IOException | RuntimeException e) {
      throw failure(directory, e);
    }
    return table(directory, split, mayDelete);
  }

  LevelDbTable table(Path directory, List<byte[]> splitKeys, BooleanSupplier mayDelete) {
    var files = new DatabaseFiles(mayDelete, new DirectorySize(directory));
    DbImpl database;
    try {
      database = new DbImpl(options(), directory.toString(), new SyncedFiles(files));
    } catch (IOException | RuntimeException e) {
      throw failure(directory, e);
    }
    var table = new LevelDbTable(directory, database, memtables, files.size);
    try {
      LevelDbInternals internals = table.internals();
      internals.replaceCaches(blocks);
      internals.endIdleThread();
      files.opened = Optional.of(internals);
      table.deleteAgain(splitKeys);
      files.compactions.release();
      internals.deleteObsoleteFiles();
    } catch (RuntimeException e) {
      files.compactions.release(); // close() waits for them
      table.close();
      throw e;
    }
    return table;
  }

  private static EngineException failure(Path directory, Exception e) {
    return LevelDbErrors.of("opening LevelDB in " + directory, e);
  }

  private Options options() {
    Options options =
        new Options()
            .createIfMissing(true)
            .writeBufferSize(memtables.memtableBytesMax())
            .cacheSize(0)
            // Snappy needs an optional library, and files must be readable without it.
            .compressionType(CompressionType.NONE)
            // A damaged table is an error and not skipped.
            .paranoidChecks(true);
    return hasFilters ? options.filterPolicy(new BloomFilterPolicy(BLOOM_BITS_PER_KEY)) : options;
  }

  private final class DatabaseFiles implements SyncedFiles.Hooks {
    /** No compaction can complete before this gate is open. */
    private final CompactionGate compactions = new CompactionGate();

    private final BooleanSupplier mayDelete;
    private final DirectorySize size;
    private volatile Optional<LevelDbInternals> opened = Optional.empty();

    DatabaseFiles(BooleanSupplier mayDelete, DirectorySize size) {
      this.size = size;
      this.mayDelete = mayDelete;
    }

    /**
     * Not while the library opens the database: if it can't write its new manifest, it deletes the
     * log of the same number, which may hold commits.
     */
    @Override
    public boolean mayDelete() {
      return opened.isPresent() && mayDelete.getAsBoolean();
    }

    @Override
    public void changed(File name) {
      size.changed(name.getName());
    }

    @Override
    public WritableFile written(File name, WritableFile file) {
      WritableFile written = disk.apply(file);
      return name.getName().startsWith("MANIFEST-")
          ? new GatedManifest(written, compactions)
          : written;
    }

    @Override
    public RandomInputFile read(File name, RandomInputFile file) {
      long number = Filename.parseFileName(name).getFileNumber();
      return openFiles.add(file, () -> opened.ifPresent(database -> database.closeTable(number)));
    }
  }
}
