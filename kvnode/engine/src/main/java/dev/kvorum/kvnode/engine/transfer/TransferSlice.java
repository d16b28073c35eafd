package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * A part of a scan, found by one thread and applied by another. It can be applied only once and
 * only as long as no newer slice was searched.
 */
public final class TransferSlice {

  private final ChangedKeys changedKeys;
  private final ScannedRange scannedRange;

  TransferSlice(ChangedKeys changedKeys, ScannedRange scannedRange) {
    this.changedKeys = changedKeys;
    this.scannedRange = scannedRange;
  }

  /** Size of the pairs that the slice copies or removes. */
  public long bytes() {
    return scannedRange.found().stream().mapToLong(p -> p.key().length + p.value().length).sum();
  }

  ChangedKeys changedKeys() {
    return changedKeys;
  }

  /** The pairs whose keys no batch has changed since the search began. */
  List<KeyValue> pairs() {
    return scannedRange.found().stream().filter(pair -> !changedKeys.contains(pair.key())).toList();
  }

  Optional<byte[]> next() {
    return scannedRange.next();
  }

  long readBytes() {
    return scannedRange.readBytes();
  }

  boolean isLast() {
    return scannedRange.next().isEmpty();
  }
}
