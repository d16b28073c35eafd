package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.util.List;
import java.util.Optional;

/** The stage in which the own engine lies over the source: reads merge both. */
record OverlayStage(
    Engine own, KeyTransferRecord transferRecord, SourceEngine source, SlicedWalk walk)
    implements TransferStage {

  OverlayStage(Engine own, KeyTransferRecord transferRecord, SourceEngine source) {
    this(
        own,
        transferRecord,
        source,
        new SlicedWalk(LocalKeys.VISIBLE, source.engine().pairBytes()));
  }

  @Override
  public Optional<KeyTransferRecord> record() {
    return Optional.of(transferRecord);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The three reads are no consistent snapshot, but the result is correct as of some moment of
   * the call: tombstones stay during the whole stage, and each deletion of a source's key from the
   * own engine leaves one.
   */
  @Override
  public Optional<byte[]> get(byte[] key) {
    Optional<byte[]> mine = own.get(key);
    if (mine.isPresent() || own.get(tombstone(key)).isPresent()) {
      return mine;
    }
    return source.get(key);
  }

  @Override
  public View view() {
    return view(own.view());
  }

  /**
   * @param mine a view of the own engine; closed with the returned view, or if this method throws
   */
  View view(View mine) {
    try {
      return new TransferringView(
          mine, transferRecord.generation(), source.engine().view(), source.isTransferred());
    } catch (RuntimeException e) {
      mine.close();
      throw e;
    }
  }

  /** Adds a tombstone for each deleted key that the source has. */
  @Override
  public Batch toOwnBatch(Batch batch) {
    Batch translated = new Batch(batch.appliedIndex());
    for (Batch.Change change : batch.changes()) {
      translated.add(change);
      if (change instanceof Batch.Delete(byte[] key) && source.get(key).isPresent()) {
        translated.put(tombstone(key), LocalKeys.NOTHING);
      }
    }
    return translated;
  }

  @Override
  public void applied(Batch batch) {
    walk.recordChanges(batch);
  }

  /**
   * Finds pairs of the source for which the own engine has neither a pair nor a tombstone. The
   * views may be older than the latest batch, because a key that has either of them never needs to
   * be copied again.
   */
  @Override
  public Optional<TransferSlice> next(long bytesMax) {
    return Optional.of(
        walk.find(
            rest -> {
              try (View mine = own.view();
                  View theirs = source.engine().view()) {
                ScannedRange read = ScannedRange.of(theirs, rest, bytesMax, source.isTransferred());
                return new ScannedRange(
                    undecided(read.found(), mine), read.next(), read.readBytes());
              }
            }));
  }

  private List<KeyValue> undecided(List<KeyValue> pairs, View mine) {
    List<KeyValue> unwritten = AbsentKeys.among(pairs, key -> key, mine);
    return AbsentKeys.among(unwritten, this::tombstone, mine);
  }

  private byte[] tombstone(byte[] key) {
    return LocalKeys.tombstone(transferRecord.generation(), key);
  }
}
