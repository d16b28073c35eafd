/**
 * The engine that keeps everything on the heap: a hash map for gets and an immutable B+tree for
 * scans.
 *
 * <p>A batch is merged into the tree by copying the few nodes that it changes, so the old root
 * remains a complete snapshot of the state before. A {@link
 * dev.kvorum.kvnode.engine.memory.MemoryView} is just such a root: it costs nothing to take, the
 * garbage collector frees it, and it needs no locks, version chains or pruning.
 *
 * <p>Gets read a {@link java.util.concurrent.ConcurrentHashMap}, which a batch changes key by key.
 * Its cells have the sequence number of their batch. If a reader finds a cell of an unpublished
 * batch, it reads the published tree instead. So gets never wait and never see half a batch.
 *
 * <p>Threads: one thread applies, any thread reads; the engine starts no threads.
 */
package dev.kvorum.kvnode.engine.memory;
