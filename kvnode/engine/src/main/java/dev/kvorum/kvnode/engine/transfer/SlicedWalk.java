package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.KeyRange;
import java.util.Optional;
import java.util.function.Function;

/**
 * Scans a range of an engine in slices. Any thread finds a slice, and the applying thread applies
 * it.
 *
 * <p>The order of steps prevents that a slice undoes a batch: {@link #find} first sets {@code
 * underWay} and then takes its views; the applying thread first applies a batch to the engine and
 * then calls {@link #recordChanges}. So for a batch that isn't in the views {@code underWay} is
 * set, and the batch adds its keys there.
 */
final class SlicedWalk {

  private final KeyRange range;
  private volatile byte[] position;
  private volatile ByteProgress progress;

  /**
   * The keys that were changed since the search for the latest slice began; empty once that slice
   * is applied.
   */
  private volatile Optional<ChangedKeys> underWay = Optional.empty();

  /**
   * @param bytes about the size of the pairs in the range
   */
  SlicedWalk(KeyRange range, long bytes) {
    progress = new ByteProgress(0, bytes);
    this.range = range;
    position = range.start();
  }

  /**
   * @param search must take its views when it is called, not before
   */
  TransferSlice find(Function<KeyRange, ScannedRange> search) {
    ChangedKeys changedKeys = new ChangedKeys();
    underWay = Optional.of(changedKeys);
    return new TransferSlice(changedKeys, search.apply(new KeyRange(position, range.end())));
  }

  void recordChanges(Batch applied) {
    underWay.ifPresent(changedKeys -> changedKeys.add(applied));
  }

  boolean accepts(TransferSlice transferSlice) {
    return underWay.filter(changedKeys -> changedKeys == transferSlice.changedKeys()).isPresent()
        && transferSlice.changedKeys().isWithinBounds();
  }

  void advance(TransferSlice transferSlice) {
    transferSlice.next().ifPresent(next -> position = next);
    progress = progress.after(transferSlice.readBytes());
    underWay = Optional.empty();
  }

  ByteProgress progress() {
    return progress;
  }
}
