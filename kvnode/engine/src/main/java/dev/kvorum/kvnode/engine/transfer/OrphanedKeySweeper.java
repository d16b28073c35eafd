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
   * @param since the sweep has removed no pair that became foreign at this applied index or later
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
   * Whether the engine still has all pairs that a batch made foreign. The answer becomes false
   * before a sweep removes the first of them, and stays so after a restart. It also becomes false
   * before a restore begins, because snapshots don't include these pairs. So a reader that gets
   * true after its read has missed none. Any thread.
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
   * The index to store with a batch that makes pairs foreign: that of the first batch whose foreign
   * pairs are all still there.
   */
  long since(Batch batch) {
    return due.map(Due::since).orElse(batch.appliedIndex());
  }

  /** Restarts the sweep, because the new foreign pairs may be before its current position. */
  void begin(Batch batch) {
    due = Optional.of(dueSince(since(batch)));
  }

  /** Runs a restore, which replaces all pairs and so ends the sweep. */
  void restoring(Runnable restore) {
    removing(Long.MAX_VALUE, restore);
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
    long since =
        transferSlice.pairs().isEmpty() ? due.orElseThrow().since() : own.appliedIndex() + 1;
    if (transferSlice.isLast()) {
      batch.delete(LocalKeys.SWEEP);
    } else if (since != due.orElseThrow().since()) {
      batch.put(LocalKeys.SWEEP, LocalKeys.index(since));
    }
    removing(since, () -> own.apply(batch));
    slicedWalk.advance(transferSlice);
    if (transferSlice.isLast()) {
      due = Optional.empty();
    }
  }

  /** Runs a change that may remove pairs which became foreign before an applied index. */
  private void removing(long since, Runnable change) {
    Optional<Due> before = due;
    due = before.map(now -> new Due(since, now.walk()));
    try {
      change.run();
    } catch (Throwable e) {
      due = before; // a change that fails leaves the engine as it was
      throw e;
    }
  }
}
