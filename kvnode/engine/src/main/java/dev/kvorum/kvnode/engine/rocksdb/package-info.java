/**
 * The engine on RocksDB. Only this package imports org.rocksdb.
 *
 * <p>One RocksDB instance per node ({@code SharedDatabase}), so that all replicas share one block
 * cache, one memory budget and two background threads; one column family per replica ({@code
 * ColumnFamily}). A family holds the replica's pairs and, under a key below all of them ({@code
 * StoredKey}), its applied index, written by the same write batch. RocksDB's own log is off,
 * because the node has its own WAL. A memtable never contains half a write batch, and the memtables
 * of a family are flushed in order, so after a crash the content of each family matches its applied
 * index exactly. Families therefore need not be flushed together (safety rule 13), which would
 * write 256 files for each flush of 256 shards.
 *
 * <p>A restore writes a new family beside the old one and its applied index last. The new family is
 * valid once that index is on the disk. A start drops families that have pairs but no index and, of
 * two with an index, the older one, so a crash leaves the old state or the new.
 *
 * <p>Stored data of earlier releases: {@code IndexMigration} compacts files with large indexes, and
 * {@code DisabledLog} deletes RocksDB's old logs.
 *
 * <p>Threads: any thread reads. Closing a native object while a thread reads from it would crash
 * the process, so each user holds a reference ({@code ReferenceCount}) and the last one closes the
 * object.
 */
package dev.kvorum.kvnode.engine.rocksdb;
