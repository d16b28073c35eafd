/**
 * Write buffering for engines whose files can only take large, synced commits: LMDB and LevelDB.
 *
 * <p>A batch goes into a memtable, an immutable tree ({@code MemtableLayer}), and is visible at
 * once: reads and scans merge the memtable with the {@link dev.kvorum.kvnode.engine.buffered.Table}
 * on disk. A flush freezes the memtable, writes it into the table together with its applied index
 * as one atomic and synced commit, and drops it. Only the running commit is ever unsynced, so a
 * crash of process or machine at any point leaves exactly the state of some index at or above the
 * durable one, without damage or gaps (safety rule 13). Lost changes are replayed from the log.
 *
 * <p>Each replica has its own directory, {@code r<replica>}, with its own table. With one table for
 * all replicas they would share one writer lock and one free list, dropping a replica would mean to
 * delete its keys one by one, a long view of one replica would keep the pages of all, and damage
 * would affect all. The price is some open files and, for LevelDB, a small cache for each replica.
 *
 * <p>A file with the name of a directory and the suffix {@code .void} marks that directory as void,
 * and a start deletes both. A new state is created with this mark, which is removed when all of the
 * state is on the disk; a drop sets the mark again. A restore creates the next generation, {@code
 * r<replica>.<generation>}. The highest generation without a mark is the current one, so a crash
 * leaves the old state or the new.
 *
 * <p>Threads: the replica thread applies and restores, the background thread flushes when the log
 * has grown, any thread reads. The memtables of all replicas share one limit ({@code
 * WriteBufferLimit}). At half of it the store's thread, {@code kvorum-<engine>-flush}, flushes the
 * largest memtable; at the limit an apply blocks, so the replicas ask for room before they apply.
 */
package dev.kvorum.kvnode.engine.buffered;
