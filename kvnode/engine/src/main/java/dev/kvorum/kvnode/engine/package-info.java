/**
 * Storage engines: ordered maps that hold the applied state of the replicas.
 *
 * <p>Input is a {@link dev.kvorum.kvnode.engine.Batch} with its log index; output are values,
 * consistent {@link dev.kvorum.kvnode.engine.View}s and streams of pairs for snapshots. An engine
 * knows nothing of Raft, shards, time or commands, and depends on no other package of kvnode, so
 * that one contract test covers all engines and a keyspace can change its engine replica by
 * replica.
 *
 * <p>The log provides durability. After a crash an engine only has to come back intact as of some
 * applied index at or above {@link dev.kvorum.kvnode.engine.Engine#durableIndex}, and the log may
 * be compacted up to there (safety rule 13).
 *
 * <p>Threads: the replica thread applies and restores, a background thread flushes beside it, any
 * thread reads. {@code memory} and {@code rocksdb} implement an engine each. {@code lmdb} and
 * {@code leveldb} implement the tables of {@code buffered}, which keeps unflushed changes in memory
 * and has a thread that flushes them when they grow large. {@code transfer} wraps any engine and
 * its row cache, to move keys between replicas in splits and merges. {@code gaps} wraps an engine
 * so that scans jump over deletions. Each library is imported by its own package alone; {@code
 * tree} and {@code disk} hold code that several engines use.
 */
package dev.kvorum.kvnode.engine;
