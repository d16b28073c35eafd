package dev.kvorum.kvnode.engine.rocksdb;

/**
 * Sizes of RocksDB on the whole node, for metrics.
 *
 * @param cacheBytes usage of the block cache: blocks, indexes, filters and the share of the
 *     memtables, which shrinks with a delay
 * @param memtableBytes in memtables of all replicas
 * @param diskBytes in SSTables of all replicas
 */
public record RocksDbStats(long cacheBytes, long memtableBytes, long diskBytes) {}
