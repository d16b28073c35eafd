package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes foreign pairs, which no longer belong to the replica, from its engine in slices. {@link
 * TransferringEngine#applyAndSweep} makes pairs foreign. After a crash the sweep starts again.
 *
 * <p>The caller ensures that no transfer uses this engine as source any more and that foreign keys
 * are neither read nor changed: a key that is changed after it became foreign is not removed.
 */
public final class OrphanedKeySweeper {

  private final Engine own;
  private volatile Optional<Due> due;

  /**
   * @param since applied index of the first batch whose foreign pairs are not removed yet
   */
  private record Due(long since, SlicedWalk walk) {}

  OrphanedKeySweeper(Engine own) {
    this.own = own;
    due = own.get(LocalKeys.SWEEP).map(LocalKeys::index).map(this::dueSince);
  }

  private Due dueSince(long index) {
    return new Due(index, new SlicedWalk(LocalKeys.VISIBLE, own.pairBytes()));
  }

  Optional<ByteProgress> progress() {
    return due.map(now -> now.walk().progress());
  }

  public boolean isDue() {
    return due.isPresent();
  }

  /**
   * Whether the engine still has the pairs that a batch made foreign. They are gone after a sweep
   * and after a restore, because snapshots don't include them. Any thread.
   *
   * @param index the batch's applied index
   */
  public boolean hasOrphanedPairsOf(long index) {
    return due.filter(now -> now.since() <= index).isPresent();
  }

  /**
   * Finds the next slice of foreign pairs; on any thread, one slice at a time. Empty if no sweep is
   * due, or during a transfer into this engine: after a crash the transfer would copy the removed
   * pairs again.
   *
   * @param foreign supplies the test for foreign pairs; empty while it is unknown. It is called
   *     after the current sweep was read, so that the test isn't older than the sweep. Otherwise a
   *     new sweep could miss the pairs that it was started for
   * @param bytesMax limit for all pairs that are read, foreign or not
   */
  public Optional<TransferSlice> next(
      Supplier<Optional<Predicate<KeyValue>>> foreign, long bytesMax) {
    if (KeyTransferRecord.of(own::get).filter(KeyTransferRecord::isCopying).isPresent()) {
      return Optional.empty();
    }
    return due.map(Due::walk)
        .flatMap(
            slicedWalk ->
                foreign.get().map(which -> slicedWalk.find(rest -> search(rest, bytesMax, which))));
  }

  /**
   * Removes the pairs of a slice without changing the applied index; on the applying thread.
   * Ignores an outdated slice. The last slice ends the sweep.
   */
  public void applySlice(TransferSlice transferSlice) {
    due.map(Due::walk)
        .filter(slicedWalk -> slicedWalk.accepts(transferSlice))
        .ifPresent(slicedWalk -> apply(transferSlice, slicedWalk));
  }

  /**
   * The index to store with a batch that makes pairs foreign: that of the first batch whose pairs
   * are not removed yet.
   */
  long since(Batch batch) {
    return due.map(Due::since).orElse(batch.appliedIndex());
  }

  /** Restarts the sweep, because the new foreign pairs may be before its current position. */
  void begin(Batch batch) {
    due = Optional.of(dueSince(since(batch)));
  }

  /** Ends the sweep: a restore has replaced all pairs. */
  void restored() {
    due = Optional.empty();
  }

  void applied(Batch batch) {
    due.ifPresent(now -> now.walk().recordChanges(batch));
  }

  private ScannedRange search(KeyRange rest, long bytesMax, Predicate<KeyValue> foreign) {
    try (View mine = own.view()) {
      return ScannedRange.of(mine, rest, bytesMax, foreign);
    }
  }

  private void apply(TransferSlice transferSlice, SlicedWalk slicedWalk) {
    Batch batch = Batch.cold(own.appliedIndex());
    transferSlice.pairs().forEach(pair -> batch.delete(pair.key()));
    if (transferSlice.isLast()) {
      batch.delete(LocalKeys.SWEEP);
    }
    own.apply(batch);
    slicedWalk.advance(transferSlice);
    if (transferSlice.isLast()) {
      due = Optional.empty();
    }
  }
}
