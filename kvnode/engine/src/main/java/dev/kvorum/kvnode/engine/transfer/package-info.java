/**
 * Transfers keys between the engines of two replicas on the same node, for splits and merges of
 * shards. The keys are usable at once and are copied later. The cluster API calls a replica in this
 * state {@code adopting}.
 *
 * <p>{@link dev.kvorum.kvnode.engine.transfer.TransferringEngine} always wraps a replica's own
 * engine and usually only passes calls on. Between {@code begin} and the last slice it also reads a
 * second engine, the source. The pairs of the own engine have priority, then the tombstones of
 * deleted keys, then those pairs of the source that a predicate selects. The caller guarantees that
 * these pairs don't change during the transfer; other pairs of the source may.
 *
 * <p>Meanwhile the source is copied in slices. {@code next} finds a slice in views, on any thread,
 * and {@code applySlice} writes it to the own engine, on the applying thread. A slice must not undo
 * batches that were applied after its views were taken, so {@code SlicedWalk} collects the keys of
 * these batches and the applying thread need not read them. Readers saw the pairs of a slice
 * before, so slices don't change the visible state and need no log entry.
 *
 * <p>In the own engine, keys that begin with {@code ff} are internal ({@code LocalKeys}): the
 * record of the transfer, the tombstones, and the record that a {@link
 * dev.kvorum.kvnode.engine.transfer.OrphanedKeySweeper} has foreign keys to remove. Readers don't
 * see them, and snapshots don't include them. They are written in the same batch as the pairs that
 * they describe, so the engine is consistent after any crash.
 *
 * <p>The stages, each an implementation of {@code TransferStage}:
 *
 * <ol>
 *   <li>{@code Idle}: there is no transfer.
 *   <li>{@code Switching}: a batch that begins a transfer, or a restore that ends it, is being
 *       applied. The record in a reader's view of the own engine says whether the view is from
 *       before or after it.
 *   <li>{@code OverlayStage}: reads merge the own engine and the source. After a restart the stage
 *       is {@code AwaitingSource}, which refuses reads and batches until the caller provides the
 *       source again.
 *   <li>{@code CleanupStage}: the own engine has all pairs, and the record says so. After a flush
 *       the source is no longer needed, and the tombstones are removed in slices, the record with
 *       the last one. Tombstones have the generation of their transfer, so leftover ones don't hide
 *       keys of the next.
 * </ol>
 *
 * <p>The row cache belongs between this engine and the own engine. Above this engine it would have
 * to be invalidated at every begin of a transfer, which adds keys that the cache may have as
 * deleted, and at every sweep. Below it, all changes of the own engine pass through the cache, and
 * slices are cold batches, which don't evict its rows.
 */
package dev.kvorum.kvnode.engine.transfer;
