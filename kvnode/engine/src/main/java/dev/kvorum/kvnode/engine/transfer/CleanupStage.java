package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import java.util.Optional;

/**
 * The last stage of a transfer: the own engine has all transferred pairs, and its tombstones are
 * obsolete and are removed.
 *
 * <p>The last slice of tombstones also removes the record, and only after the end of the transfer
 * is durable. Without the record, a reopened engine counts as independent of its source, although a
 * crash could still bring it back to a state that needs the source.
 */
final class CleanupStage implements TransferStage {

  private final Engine own;
  private final KeyTransferRecord record;
  private final SlicedWalk slicedWalk = new SlicedWalk(LocalKeys.ALL_TOMBSTONES, 0);
  private volatile boolean durable;

  CleanupStage(Engine own, KeyTransferRecord record) {
    this.own = own;
    this.record = record;
  }

  @Override
  public Engine own() {
    return own;
  }

  @Override
  public Optional<KeyTransferRecord> record() {
    return Optional.of(record);
  }

  @Override
  public Optional<KeyTransferRecord> recordNeedingSource() {
    return durable ? Optional.empty() : record();
  }

  SlicedWalk walk() {
    return slicedWalk;
  }

  /** Called after a flush that began in this stage. */
  void flushed() {
    durable = true;
  }

  /** Whether a snapshot as of this applied index includes the transferred pairs. */
  boolean isIn(long snapshotIndex) {
    return snapshotIndex >= record.index();
  }

  @Override
  public Optional<TransferSlice> next(long bytesMax) {
    return durable
        ? Optional.of(slicedWalk.find(rest -> findTombstones(rest, bytesMax)))
        : Optional.empty();
  }

  private ScannedRange findTombstones(KeyRange rest, long bytesMax) {
    try (View mine = own.view()) {
      return ScannedRange.of(mine, rest, bytesMax, _ -> true);
    }
  }
}
