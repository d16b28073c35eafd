package dev.kvorum.kvnode.engine.rocksdb;

import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * Keeps the compactions of one column family from filling the disk. Each may write all live pairs
 * again before it deletes a file.
 */
final class FamilyCompaction {

  /** Compactions leave this much of the disk to flushes and to the node's log. */
  static final long SPARE_BYTES = 8 << 20;

  /** How often a compaction checks whether it must end. */
  private static final long POLL_MILLIS = 20;

  private final SharedDatabase database;
  private final ColumnFamilyHandle handle;
  private final ReentrantLock running = new ReentrantLock();
  private volatile boolean isEnded;
  private volatile boolean isPaused;

  FamilyCompaction(SharedDatabase database, ColumnFamilyHandle handle) {
    this.database = database;
    this.handle = handle;
  }

  /** The replicas whose tables don't fit on the disk a second time. */
  static Set<Long> replicasWithoutRoom(List<LiveFileMetaData> tables, long freeBytes) {
    Map<Long, Long> sizes = new HashMap<>();
    for (LiveFileMetaData table : tables) {
      ReplicaName.parse(table.columnFamilyName())
          .ifPresent(name -> sizes.merge(name.replica(), table.size(), Long::sum));
    }
    sizes.values().removeIf(bytes -> bytes <= freeBytes - SPARE_BYTES);
    return sizes.keySet();
  }

  /** Compacts all files; returns false if it was cancelled. */
  boolean run(BooleanSupplier isCancelled) throws RocksDBException {
    running.lock();
    try {
      if (isEnded) {
        return false;
      }
      compact(() -> isEnded || isCancelled.getAsBoolean());
      return true;
    } catch (RocksDBException e) {
      if (isEnded || isCancelled.getAsBoolean()) {
        return false;
      }
      throw e;
    } finally {
      running.unlock();
    }
  }

  /** Pauses the background compactions while the largest one would not fit, and resumes them. */
  void adaptTo(long missingBytes) throws RocksDBException {
    if (isPaused != (missingBytes > 0)) {
      unlessRunning(
          () -> {
            isPaused = missingBytes > 0; // RocksDB changes the option even if it can't record that
            database
                .db()
                .setOptions(
                    handle,
                    MutableColumnFamilyOptions.builder()
                        .setDisableAutoCompactions(isPaused)
                        .build());
          });
    }
  }

  /** A change of the family's options. */
  interface Change {
    void make() throws RocksDBException;
  }

  /** Leaves the change out while {@link #run} is under way, and once the family may be dropped. */
  void unlessRunning(Change change) throws RocksDBException {
    if (running.tryLock()) {
      try {
        if (!isEnded) {
          change.make();
        }
      } finally {
        running.unlock();
      }
    }
  }

  /** The family was opened without background compactions. */
  void notePaused() {
    isPaused = true;
  }

  /** Cancels a running compaction and waits for it, so that the family can be dropped. */
  void end() {
    isEnded = true;
    running.lock();
    try {
      isPaused = true;
    } finally {
      running.unlock();
    }
  }

  private void compact(BooleanSupplier isCancelled) throws RocksDBException {
    long freeBytesMin = Math.min(SPARE_BYTES, database.freeBytes() / 2);
    try (var options = new CompactRangeOptions();
        var watch = Executors.newVirtualThreadPerTaskExecutor()) { // ends before the options close
      var ended = new CountDownLatch(1);
      watch.execute(
          () ->
              cancel(
                  options,
                  () -> isCancelled.getAsBoolean() || database.freeBytes() < freeBytesMin,
                  ended));
      try {
        database.db().compactRange(handle, null, null, options);
      } catch (RocksDBException e) {
        if (isTooLarge(e)) {
          lowerRecoveryThreshold();
        }
        throw options.canceled() || isTooLarge(e) ? RocksDbErrors.noRoom() : e;
      } finally {
        ended.countDown();
      }
    }
  }

  /** RocksDB's Java API has no code for the status "compaction too large". */
  private static boolean isTooLarge(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Undefined;
  }

  /**
   * After a compaction has met a full disk, RocksDB refuses each whose input is larger than the
   * free space, even if all its pairs are deleted. That ends when the input of the last compaction
   * that it has begun would fit. So this compacts the empty default family, and RocksDB recovers at
   * its next check, within five seconds.
   */
  private void lowerRecoveryThreshold() throws RocksDBException {
    try (var batch = new WriteBatch()) {
      batch.delete(new byte[1]);
      database.write(batch);
      database.db().compactRange();
    } catch (RocksDBException e) {
      throw isTooLarge(e) ? RocksDbErrors.noRoom() : e;
    }
  }

  private static void cancel(
      CompactRangeOptions options, BooleanSupplier isCancelled, CountDownLatch ended) {
    try {
      while (!ended.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        if (isCancelled.getAsBoolean()) {
          options.setCanceled(true);
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts this thread", e);
    }
  }
}
