package dev.kvorum.kvnode.engine.leveldb;

import dev.kvorum.kvnode.engine.Batch.Change;
import dev.kvorum.kvnode.engine.Batch.Delete;
import dev.kvorum.kvnode.engine.Batch.Put;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.Table;
import dev.kvorum.kvnode.engine.buffered.TableSnapshot;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.RecordLog;
import dev.kvorum.kvnode.engine.disk.ReferenceCount;
import dev.kvorum.kvnode.engine.disk.StoredKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;

/** A LevelDB database. It stores its position as a pair whose key sorts below all others. */
final class LevelDbTable implements Table {

  private static final WriteOptions SYNCED = new WriteOptions().sync(true);
  private static final WriteOptions UNSYNCED = new WriteOptions().sync(false);

  /** Reads verify checksums, so that damage is an error. */
  static final ReadOptions NEWEST = new ReadOptions().verifyChecksums(true);

  private static final Pattern TABLE = Pattern.compile("(\\d+)\\.(ldb|sst)");

  /** For a new manifest. */
  private static final long REOPEN_BYTES = 256 << 10;

  private final Path path;
  private final DB database;
  private final LevelDbInternals internals;
  private final MemtableBudget memtables;
  private final DirectorySize size;
  private final ReferenceCount users = new ReferenceCount(this::closeNow);
  private long memtableBytes;
  private volatile boolean isClosed;

  LevelDbTable(Path path, DB database, MemtableBudget memtables, DirectorySize size) {
    this.size = size;
    this.path = path;
    this.database = database;
    this.memtables = memtables;
    internals = new LevelDbInternals(database);
  }

  LevelDbInternals internals() {
    return internals;
  }

  /** Adds a user, who calls {@link #close}. The last call closes the database. */
  boolean tryAcquire() {
    return users.tryAcquire();
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public AppliedPosition position() {
    return position(find(StoredKey.APPLIED_INDEX));
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    return find(StoredKey.of(key));
  }

  @Override
  public TableSnapshot read() {
    return new LevelDbSnapshot(this);
  }

  @Override
  public void commit(Iterator<Change> changes, AppliedPosition appliedPosition) {
    try (WriteBatch batch = database.createWriteBatch()) {
      batch.put(StoredKey.APPLIED_INDEX, bytes(appliedPosition));
      write(batch, changes, SYNCED);
    } catch (IOException | RuntimeException e) {
      throw LevelDbErrors.of("flushing " + this, e);
    }
  }

  /** Adds pairs to a new table, unsynced and without a position. */
  void add(List<Put> pairs) {
    try (WriteBatch batch = database.createWriteBatch()) {
      write(batch, pairs.iterator(), UNSYNCED);
    } catch (IOException | RuntimeException e) {
      throw LevelDbErrors.of("filling " + this, e);
    }
  }

  /**
   * Deletes those of the keys again that are deleted already, so that it does no harm if a
   * compaction drops the earlier deletion.
   *
   * @param keys encoded by {@link StoredKey}
   */
  void deleteAgain(Collection<byte[]> keys) {
    List<byte[]> deleted = keys.stream().filter(key -> find(key).isEmpty()).toList();
    if (deleted.isEmpty()) {
      return;
    }
    try (WriteBatch batch = database.createWriteBatch()) {
      deleted.forEach(batch::delete);
      database.write(batch, SYNCED);
    } catch (IOException | RuntimeException e) {
      throw LevelDbErrors.of("deleting again in " + this, e);
    }
  }

  /**
   * @param stored the value of {@link StoredKey#APPLIED_INDEX}
   */
  static AppliedPosition position(Optional<byte[]> stored) {
    return stored
        .map(ByteBuffer::wrap)
        .map(bytes -> new AppliedPosition(bytes.getLong(), bytes.getLong()))
        .orElse(AppliedPosition.NEW);
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    try {
      flushMemtable();
      for (int level = 0;
          level < Math.max(1, internals.lastLevel()) && !isCancelled.getAsBoolean();
          level++) {
        internals.compactLevel(level);
      }
      internals.deleteObsoleteFiles();
    } catch (RuntimeException e) {
      throw LevelDbErrors.of("compacting " + this, e);
    }
  }

  /**
   * Deletes the tables that failed flushes and compactions have left. The library does so only
   * after it has opened the database, which needs their room.
   */
  void deleteOrphans(Set<Long> tablesInUse) {
    try (Stream<Path> files = Files.list(path)) {
      Set<Long> needed = new HashSet<>(tablesInUse);
      SplitKeys.levels(RecordLog.manifestIn(path).orElseThrow())
          .values()
          .forEach(level -> needed.addAll(level.keySet()));
      for (Path file : files.toList()) {
        Matcher name = TABLE.matcher(file.getFileName().toString());
        if (name.matches() && !needed.contains(Long.parseLong(name.group(1)))) {
          Files.delete(file);
          size.changed(name.group());
        }
      }
    } catch (IOException | RuntimeException e) {
      throw LevelDbErrors.of("cleaning " + this, e);
    }
  }

  /** Whether the disk has room to turn the logs into tables, as opening the database does. */
  synchronized boolean hasRoomToReopen() {
    return path.toFile().getUsableSpace() > memtableBytes + REOPEN_BYTES;
  }

  @Override
  public long sizeBytes() {
    return size.bytes();
  }

  @Override
  public void close() {
    users.release();
  }

  private void closeNow() {
    try {
      database.close();
    } catch (IOException e) {
      throw FileErrors.of("closing " + this, e);
    } finally {
      resizeMemtable(0);
      isClosed = true;
    }
  }

  @Override
  public String toString() {
    return "LevelDB in " + path;
  }

  /**
   * The library would keep a full memtable on the heap until the next write, so this flushes it.
   */
  private synchronized void write(
      WriteBatch batch, Iterator<? extends Change> changes, WriteOptions options) {
    long added = MemtableBudget.entryBytes(2 * Long.BYTES); // the position
    while (changes.hasNext()) {
      switch (changes.next()) {
        case Put(byte[] key, byte[] value) -> {
          batch.put(StoredKey.of(key), value);
          added += MemtableBudget.entryBytes(key.length + value.length);
        }
        case Delete(byte[] key) -> {
          batch.delete(StoredKey.of(key));
          added += MemtableBudget.entryBytes(key.length);
        }
      }
    }
    resizeMemtable(memtableBytes + added);
    database.write(batch, options);
    if (!memtables.allows(memtableBytes)) {
      flushMemtable();
    }
  }

  /** Never an empty one: {@link LogVerifier} takes an empty log before another for damage. */
  private synchronized void flushMemtable() {
    if (memtableBytes > 0) {
      internals.flushMemtable();
      resizeMemtable(0);
    }
  }

  private synchronized void resizeMemtable(long bytes) {
    memtables.resize(memtableBytes, bytes);
    memtableBytes = bytes;
  }

  private Optional<byte[]> find(byte[] stored) {
    try {
      return Optional.ofNullable(database.get(stored, NEWEST));
    } catch (RuntimeException e) {
      throw LevelDbErrors.of("reading from " + this, e);
    }
  }

  private static byte[] bytes(AppliedPosition appliedPosition) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(appliedPosition.sequence())
        .putLong(appliedPosition.appliedIndex())
        .array();
  }
}
