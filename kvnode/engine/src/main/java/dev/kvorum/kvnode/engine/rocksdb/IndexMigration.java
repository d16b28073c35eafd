package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.EngineException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Compacts the files of 0.2.0, one family at a time, while their indexes and filters don't fit into
 * the cache. These are not partitioned, so each miss reads megabytes, and a replica without writes
 * would keep them for good.
 */
final class IndexMigration implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(IndexMigration.class.getName());
  private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();

  private final long keptBytesMax;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("kvorum-rocksdb-upgrade").factory());
  private volatile boolean isRunning;
  private volatile long nextNanos = System.nanoTime();

  IndexMigration(long blockCacheBytes) {
    keptBytesMax = blockCacheBytes / 2;
  }

  /** Begins the next compaction, if one is due and fits into {@code roomBytes} of the disk. */
  synchronized void advance(List<ColumnFamily> families, long roomBytes) {
    if (thread.isShutdown() || isRunning || System.nanoTime() - nextNanos < 0) {
      return;
    }
    if (families.stream().mapToLong(ColumnFamily::unpartitionedBytes).sum() <= keptBytesMax) {
      thread.shutdown();
      return;
    }
    nextNanos = System.nanoTime() + RETRY_NANOS;
    families.stream()
        .filter(family -> family.unpartitionedBytes() > 0 && family.sizeBytes() < roomBytes / 2)
        .findFirst()
        .filter(ColumnFamily::tryAcquire)
        .ifPresent(
            family -> {
              isRunning = true;
              thread.execute(() -> compact(family));
            });
  }

  @Override
  public void close() {
    thread.close();
  }

  private void compact(ColumnFamily family) {
    try {
      family.compact(thread::isShutdown);
      nextNanos = System.nanoTime();
    } catch (EngineException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "files of an older version stay slow to read for now: " + e.getMessage());
    } finally {
      family.release();
      isRunning = false;
    }
  }
}
