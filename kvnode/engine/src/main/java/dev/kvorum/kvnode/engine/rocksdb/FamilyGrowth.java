package dev.kvorum.kvnode.engine.rocksdb;

import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/**
 * Lets a large family of large values flush and compact less often. With small memtables and few
 * sorted runs, each byte of a gigabyte is rewritten six times. Those settings are right for small
 * values, whose searches in memtables and runs cost more than their bytes, except while a split, a
 * merge or a restore copies pairs into the family, or the deletion of a range fills its history.
 * Then compactions wait, too. A family that is {@linkplain FillDetector written in bulk and hardly
 * read} gets larger memtables and the most runs, whatever its size.
 */
final class FamilyGrowth {

  private static final int LARGE_VALUE_BYTES = 1 << 10;

  /** The size of values is judged anew after so many bytes. */
  private static final long SAMPLE_BYTES = 16 << 20;

  /** A memtable is at most this part of the family. */
  private static final int MEMTABLE_DIVISOR = 16;

  /** Each further sorted run makes gets and short scans slower. */
  private static final int GROWN_RUNS_MAX = 12;

  /** A family that is being filled is compacted when it has so many sorted runs. */
  private static final int FILLING_RUNS = 32;

  /** A family that is being filled gets the memtables of one that is so many times as large. */
  private static final int FILLING_GROWTH = 4;

  /** The settings stay until the size has changed by this part, so that they don't flap. */
  private static final int STEP_DIVISOR = 8;

  /** The everyday removal of expired keys adds less, also with its rows in the history. */
  private static final int COPY_BYTES_MIN = 32 << 10;

  /** After so many calls of {@link #adaptTo} without copied pairs, the copy has ended. */
  static final int COPY_ROUNDS = 30;

  private record Settings(long memtableBytes, int runs) {}

  private final SharedDatabase database;
  private final ColumnFamilyHandle handle;
  private long sampledChanges;
  private long sampledBytes;
  private volatile boolean hasLargeValues;
  private final AtomicInteger copyRoundsLeft = new AtomicInteger();
  private Settings settings;
  private long settingsForBytes;

  FamilyGrowth(SharedDatabase database, ColumnFamilyHandle handle) {
    this.database = database;
    this.handle = handle;
    settings = settingsFor(0, database.options());
  }

  /** Called after each batch, on the thread that applies them. */
  void written(int changes, long bytes) {
    sampledChanges += changes;
    sampledBytes += bytes;
    if (sampledBytes >= SAMPLE_BYTES) {
      hasLargeValues = sampledBytes >= sampledChanges * LARGE_VALUE_BYTES;
      sampledChanges = 0;
      sampledBytes = 0;
    }
  }

  /** Called after a cold batch. */
  void writtenCold(long bytes) {
    if (bytes >= COPY_BYTES_MIN) {
      copyRoundsLeft.set(COPY_ROUNDS);
    }
  }

  /** Called now and then, by one thread at a time. */
  void adaptTo(long liveBytes, boolean isFilling) throws RocksDBException {
    boolean isCopying = copyRoundsLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    boolean likesLargeMemtables = hasLargeValues || isCopying;
    long bytes = likesLargeMemtables ? liveBytes : 0;
    if (Math.abs(bytes - settingsForBytes) > settingsForBytes / STEP_DIVISOR) {
      settingsForBytes = bytes;
    }
    Settings wanted = settingsFor(settingsForBytes, database.options());
    if (isFilling) { // small values in no order are slow to insert into a large memtable
      long expectedBytes = likesLargeMemtables ? Long.MAX_VALUE : FILLING_GROWTH * liveBytes;
      wanted = new Settings(memtableBytes(expectedBytes, database.options()), FILLING_RUNS);
    } else if (isCopying) {
      wanted = new Settings(wanted.memtableBytes(), GROWN_RUNS_MAX);
    }
    if (!wanted.equals(settings)) {
      settings = wanted;
      database
          .db()
          .setOptions(
              handle,
              MutableColumnFamilyOptions.builder()
                  .setWriteBufferSize(wanted.memtableBytes())
                  .setLevel0FileNumCompactionTrigger(wanted.runs())
                  .build());
    }
  }

  /** The runs that wait for a compaction are about the outdated data that a family may have. */
  private static Settings settingsFor(long bytes, RocksDbOptions options) {
    long memtableBytes = memtableBytes(bytes, options);
    long outdatedBytes = bytes * RocksDbTuning.SPACE_AMPLIFICATION_PERCENT / 100;
    return new Settings(
        memtableBytes,
        Math.clamp(1 + outdatedBytes / memtableBytes, RocksDbTuning.RUNS, GROWN_RUNS_MAX));
  }

  private static long memtableBytes(long familyBytes, RocksDbOptions options) {
    long allowed = Math.min(familyBytes / MEMTABLE_DIVISOR, options.writeBufferBytes() / 3);
    return Math.max(options.memtableBytes(), Long.highestOneBit(allowed));
  }
}
