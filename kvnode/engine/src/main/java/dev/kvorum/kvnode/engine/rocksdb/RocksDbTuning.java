package dev.kvorum.kvnode.engine.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.WriteBufferManager;

/** The options of RocksDB with their reasons. This object owns the native options and caches. */
final class RocksDbTuning implements AutoCloseable {

  /** Number of a replica's sorted runs at which some are merged. */
  static final int RUNS = 4;

  private static final long MIB = 1 << 20;

  /**
   * With RocksDB's default, an eighth of a memtable, each idle shard would take 2 MiB after its
   * first write.
   */
  private static final long ARENA_BLOCK_BYTES = 16 << 10;

  /** RocksDB delays writes when all but one of them are full. */
  private static final int MEMTABLES_MAX = 5;

  /**
   * The store uses RocksDB's delay only as a signal, because no batches are applied meanwhile. Only
   * the write that begins the delay sleeps on the replica thread, and at this rate not for long.
   */
  private static final long DELAYED_BYTES_PER_SECOND = 1L << 30;

  /**
   * Size of a replica's outdated data, in percent of its current data, at which all of it is
   * compacted.
   */
  static final int SPACE_AMPLIFICATION_PERCENT = 50;

  /**
   * Number of flushed memtables of a replica at which writes are delayed. They accumulate while the
   * compaction of a larger replica occupies the only thread. With bloom filters a get reads only
   * few of them.
   */
  private static final int RUNS_MAX = 128;

  private static final int BLOOM_BITS_PER_KEY = 10;

  /**
   * Share of the block cache for indexes, filters and blocks that were read more than once. With
   * the default of 0 a scan of more than the cache holds would evict them all.
   */
  private static final double KEPT_SHARE = 0.5;

  /**
   * A block that is larger than its shard of the cache is read again for each get, and files of
   * 0.2.0 have filters of several megabytes.
   */
  private static final long CACHE_SHARD_BYTES_MIN = 32 * MIB;

  private static final int CACHE_SHARDS_MAX = 64;

  /**
   * Files are deleted at this rate, in steps. Freeing gigabytes at once holds up every sync on the
   * file system, also those of the node's log.
   */
  private static final long DELETED_BYTES_PER_SECOND = 96 * MIB;

  /** The rate while the space of the files is needed soon. */
  private static final long URGENTLY_DELETED_BYTES_PER_SECOND = 512 * MIB;

  private static final long DELETED_BYTES_PER_STEP = 8 * MIB;

  private final RocksDbOptions options;
  private final Options listOptions = new Options();
  private final Cache cache;
  private final long memtableBytesMax;
  private final WriteBufferManager writeBuffers;
  private final CompactionOptionsUniversal compaction =
      new CompactionOptionsUniversal().setMaxSizeAmplificationPercent(SPACE_AMPLIFICATION_PERCENT);
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY);
  private final SstFileManager files = fileManager();
  private final DisabledLog log = new DisabledLog();
  private final DBOptions dbOptions;
  private final ColumnFamilyOptions familyOptions;
  private final ColumnFamilyOptions pausedFamilyOptions;

  RocksDbTuning(RocksDbOptions options) {
    this.options = options;
    cache = cache(options.blockCacheBytes(), options.writeBufferBytes());
    writeBuffers = new WriteBufferManager(options.writeBufferBytes(), cache);
    memtableBytesMax = options.writeBufferBytes() + options.blockCacheBytes() / 2;
    dbOptions = dbOptions(options);
    familyOptions = familyOptions(options);
    pausedFamilyOptions = familyOptions(options).setDisableAutoCompactions(true);
  }

  RocksDbOptions options() {
    return options;
  }

  /** Deletes faster while the files that wait for it are more than a quarter of the free space. */
  void adaptDeletions(long trashBytes, long freeBytes) {
    boolean isUrgent = trashBytes > freeBytes / 4;
    files.setDeleteRateBytesPerSecond(
        isUrgent ? URGENTLY_DELETED_BYTES_PER_SECOND : DELETED_BYTES_PER_SECOND);
  }

  /** Options to list the column families before the database is open. */
  Options listOptions() {
    return listOptions;
  }

  /** While flushes lag, memtables displace blocks from the cache, up to this size of all. */
  long memtableBytesMax() {
    return memtableBytesMax;
  }

  Cache cache() {
    return cache;
  }

  DBOptions dbOptions() {
    return dbOptions;
  }

  ColumnFamilyOptions familyOptions() {
    return familyOptions;
  }

  /** For a family that begins without background compactions. */
  ColumnFamilyOptions pausedFamilyOptions() {
    return pausedFamilyOptions;
  }

  @Override
  public void close() {
    familyOptions.close();
    pausedFamilyOptions.close();
    compaction.close();
    dbOptions.close();
    files.close();
    log.close();
    bloom.close();
    writeBuffers.close();
    cache.close();
    listOptions.close();
  }

  /**
   * The cache also accounts for the memtables, so it is larger by their limit, and the kept share
   * refers to the blocks only.
   */
  private static Cache cache(long blockBytes, long memtableBytes) {
    long bytes = blockBytes + memtableBytes;
    int shards = Math.clamp(blockBytes / CACHE_SHARD_BYTES_MIN, 1, CACHE_SHARDS_MAX);
    int shardBits = Integer.numberOfTrailingZeros(Integer.highestOneBit(shards));
    return new LRUCache(bytes, shardBits, false, KEPT_SHARE * blockBytes / bytes);
  }

  /** By default it would delete at once whatever exceeds a quarter of the database. */
  private static SstFileManager fileManager() {
    try {
      return new SstFileManager(
          Env.getDefault(),
          null,
          DELETED_BYTES_PER_SECOND,
          Double.MAX_VALUE,
          DELETED_BYTES_PER_STEP);
    } catch (RocksDBException e) {
      throw RocksDbErrors.of("configuring RocksDB", e);
    }
  }

  private DBOptions dbOptions(RocksDbOptions options) {
    return new DBOptions()
        .setCreateIfMissing(true)
        .setWriteBufferManager(writeBuffers)
        .setSstFileManager(files)
        // Otherwise the thread that closes the last view of a file deletes it: a replica's, say.
        .setAvoidUnnecessaryBlockingIO(true)
        .setMaxBackgroundJobs(options.backgroundJobs())
        .setDelayedWriteRate(DELAYED_BYTES_PER_SECOND)
        .setMaxOpenFiles(options.openFilesMax())
        // Writes back continuously: one large write-back at the end of a flush would delay the
        // WAL's fsync on the same disk.
        .setBytesPerSync(MIB)
        // Waits for each write-back, so that the fsync finds no long queue before the disk.
        .setStrictBytesPerSync(true)
        // Each restore and drop adds to the manifest, and a start reads all of it: up to 1 GiB with
        // the default limit.
        .setMaxManifestFileSize(4 * MIB)
        // Otherwise each file takes up to 70 MiB of the volume while it is written.
        .setAllowFAllocate(false)
        .setLogger(log)
        // Disables the timers for RocksDB's statistics.
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  private ColumnFamilyOptions familyOptions(RocksDbOptions options) {
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setFilterPolicy(bloom)
            .setWholeKeyFiltering(true)
            // A get reads 4 KiB of a file's index and filter, however large these are.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setPinTopLevelIndexAndFilter(true)
            // Indexes and filters count against the cache. Otherwise memory would grow with the
            // data.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    return new ColumnFamilyOptions()
        .setTableFormatConfig(table)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setWriteBufferSize(options.memtableBytes())
        // Batches are applied while full memtables are being flushed. With the default of two
        // memtables an replica would block meanwhile.
        .setMaxWriteBufferNumber(MEMTABLES_MAX)
        // Leveled compaction would rewrite a replica of some hundred megabytes for every few small
        // memtables: with a million values of 1 KiB puts take 50 % more CPU time.
        .setCompactionStyle(CompactionStyle.UNIVERSAL)
        .setCompactionOptionsUniversal(compaction)
        // By default RocksDB rewrites all files that are 30 days old, on all nodes at about the
        // same time. That gains nothing: the node compacts a replica when it has garbage.
        .setPeriodicCompactionSeconds(0)
        .setTtl(0)
        .setLevel0FileNumCompactionTrigger(RUNS)
        .setLevel0SlowdownWritesTrigger(RUNS_MAX)
        .setLevel0StopWritesTrigger(2 * RUNS_MAX)
        .setArenaBlockSize(ARENA_BLOCK_BYTES);
  }
}
