package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.View;
import java.util.Optional;

/**
 * The current stage of a transfer into a replica's own engine. A read that overlaps with a change
 * of the stage is repeated.
 */
sealed interface TransferStage
    permits TransferStage.Idle,
        OverlayStage,
        TransferStage.Switching,
        CleanupStage,
        TransferStage.AwaitingSource {

  Engine own();

  /** The transfer record in the own engine. */
  default Optional<KeyTransferRecord> record() {
    return Optional.empty();
  }

  /** The transfer whose source is still needed, if only after a crash. */
  default Optional<KeyTransferRecord> recordNeedingSource() {
    return record();
  }

  default Optional<byte[]> get(byte[] key) {
    return own().get(key);
  }

  default View view() {
    return new VisibleView(own().view());
  }

  /** Finds the next slice of this stage, if it has any. */
  default Optional<TransferSlice> next(long bytesMax) {
    return Optional.empty();
  }

  /** Converts a batch to the one for the own engine. */
  default Batch toOwnBatch(Batch batch) {
    return batch;
  }

  /** Called after a batch was applied to the own engine. */
  default void applied(Batch batch) {}

  /** There is no transfer. */
  record Idle(Engine own) implements TransferStage {}

  /**
   * An unfinished transfer was found in the own engine after a start, and its source is not known
   * yet.
   */
  record AwaitingSource(Engine own, KeyTransferRecord found) implements TransferStage {

    @Override
    public Optional<KeyTransferRecord> record() {
      return Optional.of(found);
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      throw refusal();
    }

    @Override
    public View view() {
      throw refusal();
    }

    @Override
    public Optional<TransferSlice> next(long bytesMax) {
      throw refusal();
    }

    @Override
    public Batch toOwnBatch(Batch batch) {
      throw refusal();
    }

    IllegalStateException refusal() {
      return new IllegalStateException(
          "some keys are still in the engine of replica %d, which is not connected yet"
              .formatted(found.transfer().source()));
    }
  }

  /**
   * A batch that begins a transfer, or a restore that ends it, is being applied. Readers take a
   * view of the own engine, and the record in that view tells them whether to read the source too.
   */
  record Switching(OverlayStage over) implements TransferStage {

    @Override
    public Engine own() {
      return over.own();
    }

    @Override
    public Optional<KeyTransferRecord> record() {
      return over.record();
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      try (View current = view()) {
        return current.get(key);
      }
    }

    @Override
    public View view() {
      View mine = own().view();
      return isOver(mine) ? over.view(mine) : new VisibleView(mine);
    }

    private boolean isOver(View mine) {
      try {
        return KeyTransferRecord.of(mine::get).filter(over.transferRecord()::isSame).isPresent();
      } catch (RuntimeException e) {
        mine.close();
        throw e;
      }
    }
  }
}
