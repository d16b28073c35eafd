/**
 * The engine on the Java port of LevelDB, a log-structured merge tree. Only this package imports
 * org.iq80.leveldb.
 *
 * <p>LevelDB has its own log. After a power cut it skips the parts of it that it can't read, so
 * unsynced writes may come back with gaps. Changes are therefore buffered above it ({@code
 * engine.buffered}), and each flush is one synced write batch that includes the applied index: at
 * most the last record is unsynced, and LevelDB ignores a torn record as a whole. It would ignore
 * damaged records too, so {@code LogVerifier} checks the logs before LevelDB opens them.
 *
 * <p>{@code SyncedFiles} is its file system. It uses no memory maps, which would turn I/O errors
 * into crashes and hide writes from tests that watch system calls. Writes are complete or fail,
 * logs and tables are synced before they are closed, and directories are synced when names in them
 * change.
 *
 * <p>The library's own snapshots are never used: in version 1.2 a compaction may lose deletions
 * that were written while one was open. {@code LevelDbSnapshot} describes the steps, and {@code
 * SplitKeys} repairs files that were written under such snapshots.
 *
 * <p>The library has had no maintainer since 2020. After an I/O error it refuses all writes until
 * it is opened again, which {@code ReopeningTable} does after a full disk.
 *
 * <p>Threads: any thread reads; a replica has a thread while the library writes or merges its
 * tables.
 */
package dev.kvorum.kvnode.engine.leveldb;
