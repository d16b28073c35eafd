package dev.kvorum.kvnode.engine.rocksdb;

/**
 * The native memory, threads and files that all RocksDB engines of a node share.
 *
 * @param blockCacheBytes for blocks, indexes and bloom filters of SSTables
 * @param writeBufferBytes for the memtables of all replicas together; above it the oldest is
 *     flushed
 * @param memtableBytes for one memtable of one replica; above it that one is flushed
 * @param backgroundJobs threads that flush and compact
 * @param openFilesMax SSTables held open
 */
public record RocksDbOptions(
    long blockCacheBytes,
    long writeBufferBytes,
    long memtableBytes,
    int backgroundJobs,
    int openFilesMax) {

  private static final long MIB = 1 << 20;

  /**
   * Fits a node with 350 MiB: 128 MiB here leave room for the heap. Memtables are small because an
   * insert searches them with a CPU cache miss at each step: with 4 MiB the search takes 9 % of a
   * put's CPU time, with 16 MiB 18 %. There are two jobs so that a flush never waits for a
   * compaction.
   */
  public static final RocksDbOptions DEFAULT =
      new RocksDbOptions(64 * MIB, 64 * MIB, 4 * MIB, 2, 1024);

  /** The least that RocksDB needs for its block cache, and for its write buffers. */
  public static final long MEMORY_BYTES_MIN = MIB;

  public RocksDbOptions {
    if (blockCacheBytes < MIB || writeBufferBytes < MIB || memtableBytes < MIB) {
      throw new IllegalArgumentException(
          "RocksDB needs at least 1 MiB for each of block cache, write buffers and a memtable");
    }
    if (backgroundJobs < 2 || openFilesMax < 16) {
      throw new IllegalArgumentException(
          "RocksDB needs at least 2 background jobs and 16 open files");
    }
  }

  /** A size below {@link #MEMORY_BYTES_MIN} is raised to it. */
  public RocksDbOptions withMemory(long blockCache, long writeBuffers) {
    return new RocksDbOptions(
        Math.max(blockCache, MEMORY_BYTES_MIN),
        Math.max(writeBuffers, MEMORY_BYTES_MIN),
        memtableBytes,
        backgroundJobs,
        openFilesMax);
  }

  public RocksDbOptions withOpenFiles(int filesMax) {
    return new RocksDbOptions(
        blockCacheBytes, writeBufferBytes, memtableBytes, backgroundJobs, filesMax);
  }
}
