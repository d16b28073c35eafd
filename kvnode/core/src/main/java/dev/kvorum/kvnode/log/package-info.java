/**
 * The write-ahead log (WAL) of a node, and its access to the disk.
 *
 * <p>Input are the {@link dev.kvorum.kvnode.log.WalAppend}s of all replicas on the node, from the
 * the replica thread. Output are calls of {@code done} when they are durable, entries that are read
 * back and, after a start, a {@link dev.kvorum.kvnode.log.RecoveredReplica} for each replica.
 *
 * <p>Write path: a replica adds its append to the {@code WalQueue} and continues. The writer takes
 * all waiting appends, puts them into one buffer and into the index, writes the buffer to the
 * active segment (several times if it gets full), forces once, and acknowledges each append.
 * Appends that arrive meanwhile are the next batch. So N replicas need one fsync, and the speed of
 * the disk determines the size of the batches.
 *
 * <p>Recovery: every batch begins with a mark, which has the offset up to which the segment was
 * forced before. Recovery reads the last segment up to the first byte that doesn't validate. If a
 * mark after it has a higher offset, the log is damaged, and the node refuses to start with this
 * disk. All earlier segments must be complete. The last segment is copied into a new file before
 * anything else happens.
 *
 * <p>Life of a segment: it is allocated ahead as a spare, and gets its name when the previous
 * segment is full and forced. It is dropped when it is the oldest and has no live records; for
 * that, live records of idle replicas are copied forward. Then the file is a spare again and gets a
 * new generation, with which its old bytes don't validate.
 *
 * <p>Threads: only the writer changes the log: the thread of {@code WalWriter}, or another thread
 * that temporarily acts as the writer. Other threads add to the queue, look up locations under a
 * replica's lock, and read files. Time is a parameter, and only {@code RealDisk}, {@code RealFile}
 * and {@code WalWriter} use the operating system, so the simulation runs all other classes
 * unchanged.
 */
package dev.kvorum.kvnode.log;
