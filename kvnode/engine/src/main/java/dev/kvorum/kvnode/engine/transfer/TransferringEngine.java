package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.transfer.TransferStage.AwaitingSource;
import dev.kvorum.kvnode.engine.transfer.TransferStage.Idle;
import dev.kvorum.kvnode.engine.transfer.TransferStage.Switching;
import java.util.Iterator;
import java.util.Optional;

/**
 * A replica's engine that can take over keys from the engine of another replica. Reads and batches
 * see the keys at once, and the pairs are copied in slices in the background.
 *
 * <p>Keys that begin with {@code ff} are internal, and batches with them are refused. {@link
 * #sizeBytes} and {@link #hasRoom} are those of the own engine, which has only the transferred
 * pairs that were copied. Closing closes the own engine, not the source.
 *
 * <p>Only the applying thread may call the methods that are not marked "any thread" here or in
 * {@link Engine}.
 */
public final class TransferringEngine extends DelegatingEngine {

  private final Engine own;
  private final OrphanedKeySweeper orphanedKeySweeper;
  private volatile TransferStage transferStage;

  /** Applied index of the latest durable snapshot. */
  private long settledIndex;

  public TransferringEngine(Engine own) {
    super(own);
    this.own = own;
    transferStage = KeyTransferRecord.of(own::get).map(this::remembered).orElse(new Idle(own));
    orphanedKeySweeper = new OrphanedKeySweeper(own);
  }

  /**
   * Whether a transfer may begin. It may not while an earlier transfer is running or still needs
   * its source, and not before foreign keys are swept, because old pairs of the range would hide
   * those of the source. Applying slices, a flush and the sweep end these states. Any thread.
   */
  public boolean mayBegin() {
    return sourceReplica().isEmpty() && !orphanedKeySweeper.isDue();
  }

  /**
   * Applies a batch and begins a transfer with it. From then on the source's pairs are visible, as
   * if the batch had put those whose keys the own engine doesn't have. Requires {@link #mayBegin}.
   */
  public void begin(Batch batch, KeyTransfer keyTransfer, SourceEngine sourceEngine) {
    TransferStage before = transferStage;
    if (!mayBegin()) {
      throw new IllegalStateException(
          "a transfer can't begin before the last one has ended and foreign keys are swept");
    }
    keyTransfer.check(sourceEngine.engine());
    // Tombstones that an earlier transfer has left have another generation.
    int generation = before.record().map(last -> last.generation() + 1).orElse(1);
    var record =
        new KeyTransferRecord(
            KeyTransferRecord.Phase.COPYING, generation, batch.appliedIndex(), keyTransfer);
    var overlayStage = new OverlayStage(own, record, sourceEngine);
    Batch translated =
        overlayStage.toOwnBatch(visible(batch)).put(LocalKeys.TRANSFER, record.encode());
    transferStage = new Switching(overlayStage);
    try {
      own.apply(translated);
    } catch (Throwable e) {
      transferStage = before;
      throw e;
    }
    transferStage = overlayStage;
  }

  /** The running transfer, or the one that was running when the process ended. Any thread. */
  public Optional<KeyTransfer> transfer() {
    return transferStage
        .record()
        .filter(KeyTransferRecord::isCopying)
        .map(KeyTransferRecord::transfer);
  }

  /**
   * Continues the transfer that was found when the engine was opened. Until then reads and batches
   * are refused, and only a restore is possible.
   */
  public void resume(SourceEngine sourceEngine) {
    if (!(transferStage instanceof AwaitingSource(Engine _, KeyTransferRecord found))) {
      throw new IllegalStateException("there is no transfer that waits for its source");
    }
    found.transfer().check(sourceEngine.engine());
    transferStage = new OverlayStage(own, found, sourceEngine);
  }

  /** Whether {@link #resume} has yet to be called. */
  public boolean awaitsSource() {
    return transferStage instanceof AwaitingSource;
  }

  /** Any thread. */
  public boolean isTransferring() {
    return transfer().isPresent();
  }

  /** How much the transfer has read, or else the sweep; empty without either. Any thread. */
  public Optional<ByteProgress> progress() {
    return transferStage instanceof OverlayStage overlayStage
        ? Optional.of(overlayStage.walk().progress())
        : orphanedKeySweeper.progress();
  }

  /**
   * Called when a durable snapshot has the state as of an applied index. If the replica restarts
   * from snapshots and not from its engine, transferred pairs in the snapshot are as good as
   * flushed.
   */
  public void snapshotSaved(long index) {
    settledIndex = Math.max(settledIndex, index);
    settle();
  }

  private void settle() {
    if (transferStage instanceof CleanupStage cleanupStage && cleanupStage.isIn(settledIndex)) {
      cleanupStage.flushed();
    }
  }

  /**
   * The replica whose engine is still needed as source. That lasts longer than the transfer, until
   * a {@link #flush} after its end. Otherwise a crash could bring back the unfinished transfer
   * without its source. Any thread.
   */
  public Optional<Long> sourceReplica() {
    return transferNeedingSource().map(begun -> begun.transfer().source());
  }

  /** A transfer, with the applied index of the batch that began it. */
  public record Begun(long index, KeyTransfer transfer) {}

  /** The transfer of {@link #sourceReplica}. Any thread. */
  public Optional<Begun> transferNeedingSource() {
    return transferStage
        .recordNeedingSource()
        .map(record -> new Begun(record.index(), record.transfer()));
  }

  /** Whether anything of a transfer is left, even if only tombstones. Any thread. */
  public boolean isUnfinished() {
    return transferStage.record().isPresent();
  }

  /**
   * Finds the next slice: during the transfer pairs to copy, and after it tombstones to remove. On
   * any thread, one slice at a time. Empty if there is nothing to do.
   *
   * @param bytesMax limit for all pairs that are read, copied or not
   */
  public Optional<TransferSlice> next(long bytesMax) {
    TransferStage seen = transferStage;
    try {
      return seen.next(bytesMax);
    } catch (EngineException e) {
      throwIfStill(seen, e);
      return Optional.empty();
    }
  }

  /**
   * Applies a slice without changing the applied index or what readers see; check {@link #hasRoom}
   * before, as for any batch. Ignores an outdated slice. If it throws, nothing is applied and it
   * may be applied again.
   */
  public void applySlice(TransferSlice transferSlice) {
    if (transferStage instanceof OverlayStage overlayStage
        && overlayStage.walk().accepts(transferSlice)) {
      copy(transferSlice, overlayStage);
    } else if (transferStage instanceof CleanupStage cleanupStage
        && cleanupStage.walk().accepts(transferSlice)) {
      clear(transferSlice, cleanupStage);
    }
  }

  public OrphanedKeySweeper sweeper() {
    return orphanedKeySweeper;
  }

  /** Applies a batch that makes keys foreign, and stores durably that they are to be removed. */
  public void applyAndSweep(Batch batch) {
    Batch due = new Batch(batch.appliedIndex());
    transferStage.toOwnBatch(visible(batch)).changes().forEach(due::add);
    own.apply(due.put(LocalKeys.SWEEP, LocalKeys.index(orphanedKeySweeper.since(batch))));
    applied(batch);
    orphanedKeySweeper.begin(batch);
  }

  @Override
  public void apply(Batch batch) {
    own.apply(transferStage.toOwnBatch(visible(batch)));
    applied(batch);
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    if (LocalKeys.holds(key)) {
      return Optional.empty();
    }
    while (true) {
      TransferStage seen = transferStage;
      try {
        Optional<byte[]> found = seen.get(key);
        if (transferStage == seen) {
          return found;
        }
      } catch (EngineException e) {
        throwIfStill(seen, e);
      }
    }
  }

  @Override
  public View view() {
    while (true) {
      TransferStage seen = transferStage;
      try {
        View view = seen.view();
        if (transferStage == seen) {
          return view;
        }
        view.close();
      } catch (EngineException e) {
        throwIfStill(seen, e);
      }
    }
  }

  /** During a transfer it includes the rest of the source, so it may be too high. */
  @Override
  public long pairBytes() {
    return super.pairBytes()
        + (transferStage instanceof OverlayStage overlayStage
            ? overlayStage.walk().progress().leftBytes()
            : 0);
  }

  @Override
  public void flush() {
    TransferStage before = transferStage;
    super.flush();
    if (before instanceof CleanupStage cleanupStage) {
      cleanupStage.flushed();
    }
  }

  /** {@inheritDoc} Also ends a transfer and a sweep. */
  @Override
  public void restore(Iterator<KeyValue> pairs, long appliedIndex) {
    TransferStage before = transferStage;
    if (before instanceof OverlayStage overlayStage) {
      transferStage = new Switching(overlayStage);
    }
    try {
      orphanedKeySweeper.restoring(() -> super.restore(new VisiblePairs(pairs), appliedIndex));
    } catch (Throwable e) {
      transferStage = before;
      throw e;
    }
    transferStage = new Idle(own);
  }

  private TransferStage remembered(KeyTransferRecord record) {
    return switch (record.phase()) {
      case COPYING -> new AwaitingSource(own, record);
      case CLEARING -> new CleanupStage(own, record);
    };
  }

  private static Batch visible(Batch batch) {
    batch.changes().forEach(change -> LocalKeys.refuse(change.key()));
    return batch;
  }

  private void applied(Batch batch) {
    transferStage.applied(batch);
    orphanedKeySweeper.applied(batch);
  }

  private void copy(TransferSlice transferSlice, OverlayStage overlayStage) {
    Batch batch = Batch.cold(own.appliedIndex());
    transferSlice.pairs().forEach(pair -> batch.put(pair.key(), pair.value()));
    KeyTransferRecord copied = overlayStage.transferRecord().copied();
    if (transferSlice.isLast()) {
      batch.put(LocalKeys.TRANSFER, copied.encode());
    }
    own.apply(batch);
    overlayStage.walk().advance(transferSlice);
    if (transferSlice.isLast()) {
      transferStage = new CleanupStage(own, copied);
      settle();
    }
  }

  private void clear(TransferSlice transferSlice, CleanupStage cleanupStage) {
    Batch batch = Batch.cold(own.appliedIndex());
    transferSlice.pairs().forEach(mark -> batch.delete(mark.key()));
    if (transferSlice.isLast()) {
      batch.delete(LocalKeys.TRANSFER);
    }
    own.apply(batch);
    cleanupStage.walk().advance(transferSlice);
    if (transferSlice.isLast()) {
      transferStage = new Idle(own);
    }
  }

  /**
   * Throws unless the stage has changed: a slow reader may fail because the source was closed after
   * the transfer.
   */
  private void throwIfStill(TransferStage seen, EngineException e) {
    if (transferStage == seen) {
      throw e;
    }
  }
}
