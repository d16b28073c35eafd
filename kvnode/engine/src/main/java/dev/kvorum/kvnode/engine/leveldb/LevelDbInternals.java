package dev.kvorum.kvnode.engine.leveldb;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBException;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.impl.DbConstants;
import org.iq80.leveldb.impl.DbImpl;
import org.iq80.leveldb.impl.FileMetaData;
import org.iq80.leveldb.impl.Level;
import org.iq80.leveldb.impl.TableCache;
import org.iq80.leveldb.impl.Version;
import org.iq80.leveldb.impl.VersionSet;
import org.iq80.leveldb.iterator.InternalIterator;
import org.iq80.leveldb.iterator.InternalTableIterator;
import org.iq80.leveldb.iterator.SliceIterator;
import org.iq80.leveldb.table.CacheKey;
import org.iq80.leveldb.util.ILRUCache;
import org.iq80.leveldb.util.Slice;

/**
 * The private parts of the library that we need, by reflection. Its API can't limit a scan, share a
 * cache, free a memtable or end an idle thread, and it gets no further releases.
 */
final class LevelDbInternals {

  private static final Field MUTEX = field(DbImpl.class, "mutex");
  private static final Field VERSIONS = field(DbImpl.class, "versions");
  private static final Field EXECUTOR = field(DbImpl.class, "compactionExecutor");
  private static final Field FAILURE = field(DbImpl.class, "backgroundException");
  private static final Field BLOCK_CACHE = field(TableCache.class, "blockCache");
  private static final Field TABLE_CACHE = field(VersionSet.class, "tableCache");
  private static final Field LEVELS = field(Version.class, "levels");
  private static final Field LEVEL_TABLE_CACHE = field(Level.class, "tableCache");
  private static final Field SOURCE = field(InternalTableIterator.class, "tableIterator");
  private static final Method ITERATOR = method("internalIterator", ReadOptions.class);
  private static final Method FLUSH = method("testCompactMemTable");
  private static final Method COMPACT =
      method("testCompactRange", int.class, Slice.class, Slice.class);
  private static final Method DELETE_OBSOLETE = method("deleteObsoleteFiles");

  /** All versions and deletions of all keys. Those above the sequence number came later. */
  record Entries(InternalIterator iterator, long sequence) {}

  private interface Access<T> {
    T run() throws ReflectiveOperationException;
  }

  private final DB database;
  private final ReentrantLock mutex;
  private final VersionSet versions;

  LevelDbInternals(DB database) {
    this.database = database;
    mutex = (ReentrantLock) access(() -> MUTEX.get(database));
    versions = (VersionSet) access(() -> VERSIONS.get(database));
  }

  /** Installs the shared block cache and a {@link KeyCopyingTableCache}. */
  void replaceCaches(ILRUCache<CacheKey, Slice> blocks) {
    set(BLOCK_CACHE, versions.getTableCache(), blocks);
    var tables = new KeyCopyingTableCache(versions.getTableCache(), new SyncedFiles());
    set(TABLE_CACHE, versions, tables);
    for (Object level : (List<?>) locked(() -> LEVELS.get(versions.getCurrent()))) {
      set(LEVEL_TABLE_CACHE, level, tables); // those of later versions get it from the set
    }
  }

  static SliceIterator sourceOf(InternalTableIterator entries) {
    return (SliceIterator) access(() -> SOURCE.get(entries));
  }

  /** Replaces the permanent thread for compactions by one that ends when it is idle. */
  void endIdleThread() {
    var executor =
        new ThreadPoolExecutor(
            0,
            1,
            200,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("kvorum-leveldb-compaction").factory());
    mutex.lock();
    try {
      ExecutorService permanent = executor();
      executor.execute(permanent::close);
      set(EXECUTOR, database, executor);
    } finally {
      mutex.unlock();
    }
  }

  Entries entries(ReadOptions options) {
    return locked(
        () ->
            new Entries(
                (InternalIterator) ITERATOR.invoke(database, options), versions.getLastSequence()));
  }

  /** Returns when the memtable is in a file. */
  void flushMemtable() {
    var _ = access(() -> FLUSH.invoke(database));
  }

  /** The deepest level that has files. */
  int lastLevel() {
    return locked(
        () ->
            IntStream.range(0, DbConstants.NUM_LEVELS)
                .filter(level -> versions.numberOfFilesInLevel(level) > 0)
                .max()
                .orElse(0));
  }

  /** Merges a level into the next one, some files at a time. */
  void compactLevel(int level) {
    var _ = access(() -> COMPACT.invoke(database, level, null, null));
    failure()
        .ifPresent(
            failure -> {
              throw new DBException(failure);
            });
  }

  /** The error after which the library refuses writes. */
  Optional<Throwable> failure() {
    return access(() -> Optional.ofNullable((Throwable) FAILURE.get(database)));
  }

  /**
   * Runs between compactions: while one writes the manifest, the library takes its new tables for
   * obsolete.
   */
  void deleteObsoleteFiles() {
    var _ =
        CompletableFuture.supplyAsync(
                () -> locked(() -> DELETE_OBSOLETE.invoke(database)), executor())
            .join();
  }

  /** Drops a table's index and filter, and closes its file when no iterator uses it. */
  void closeTable(long number) {
    versions.getTableCache().evict(number);
  }

  /** The tables that gets or open iterators may read. */
  List<FileMetaData> tablesInUse() {
    return locked(versions::getLiveFiles);
  }

  /**
   * Returns when the library has stopped to change files for good, as after an error. Reads go on.
   */
  void stopWriting() {
    set(FAILURE, database, new DBException("it is being opened again"));
    CompletableFuture.runAsync(() -> {}, executor()).join();
  }

  private ExecutorService executor() {
    return (ExecutorService) locked(() -> EXECUTOR.get(database));
  }

  private void set(Field field, Object owner, Object value) {
    var _ =
        locked(
            () -> {
              field.set(owner, value);
              return value;
            });
  }

  private <T> T locked(Access<T> access) {
    mutex.lock();
    try {
      return access(access);
    } finally {
      mutex.unlock();
    }
  }

  private static Field field(Class<?> owner, String name) {
    Field field = access(() -> owner.getDeclaredField(name));
    field.setAccessible(true);
    return field;
  }

  private static Method method(String name, Class<?>... parameters) {
    Method method = access(() -> DbImpl.class.getDeclaredMethod(name, parameters));
    method.setAccessible(true);
    return method;
  }

  private static <T> T access(Access<T> access) {
    try {
      return access.run();
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new DBException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("LevelDB is not of version 1.2", e);
    }
  }
}
