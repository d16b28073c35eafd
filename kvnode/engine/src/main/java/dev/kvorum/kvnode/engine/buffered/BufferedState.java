package dev.kvorum.kvnode.engine.buffered;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.MergingCursor;
import java.util.List;
import java.util.Optional;

/**
 * An immutable state of a replica, published as one reference: a table and the layers above it.
 *
 * <p>Later commits may have changed the table. As long as it is not beyond {@link #position}, every
 * key that they changed is also in a layer, so the merged state is the same.
 *
 * @param frozen the layer that is being flushed, or whose flush has failed; otherwise empty
 * @param active the layer that receives new batches
 */
record BufferedState(Generation generation, MemtableLayer frozen, MemtableLayer active) {

  static BufferedState of(Generation generation) {
    MemtableLayer nothing = MemtableLayer.emptyAt(generation.durable());
    return new BufferedState(generation, nothing, nothing);
  }

  AppliedPosition position() {
    return active.position();
  }

  long bufferedBytes() {
    return frozen.bytes() + active.bytes();
  }

  BufferedState with(Batch batch) {
    return new BufferedState(generation, frozen, active.with(batch));
  }

  /** If a failed flush has left a frozen layer, that one is flushed first. */
  BufferedState freeze() {
    return frozen.position().sequence() > generation.durable().sequence()
        ? this
        : new BufferedState(generation, active, MemtableLayer.emptyAt(active.position()));
  }

  BufferedState withoutFrozen() {
    return new BufferedState(generation, MemtableLayer.emptyAt(frozen.position()), active);
  }

  /** The change of a key in the layers: a value, {@link MergingCursor#DELETED}, or empty. */
  Optional<byte[]> change(byte[] key) {
    Optional<byte[]> newest = active.changes().get(key);
    return newest.isPresent() ? newest : frozen.changes().get(key);
  }

  Cursor scan(Cursor table, KeyRange range, Direction direction) {
    return new MergingCursor(
        List.of(
            active.changes().scan(range, direction),
            frozen.changes().scan(range, direction),
            table),
        direction);
  }

  static Optional<byte[]> valueOf(byte[] change) {
    return MergingCursor.isDeleted(change) ? Optional.empty() : Optional.of(change);
  }
}
