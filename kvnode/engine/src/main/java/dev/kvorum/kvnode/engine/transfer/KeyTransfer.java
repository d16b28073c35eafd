package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.Engine;
import java.util.Optional;

/**
 * A transfer of keys from another replica's engine, as the receiving engine stores it durably.
 *
 * @param source the replica whose engine the keys come from
 * @param sourceIndex from this applied index on the transferred pairs of the source don't change.
 *     After a crash the source may come back at a lower index and must reach this one again first
 * @param range describes the transferred pairs; only the caller interprets these bytes
 */
public record KeyTransfer(long source, long sourceIndex, byte[] range) {

  /** The unfinished transfer of an engine that is not wrapped by a {@link TransferringEngine}. */
  public static Optional<KeyTransfer> of(Engine own) {
    return KeyTransferRecord.of(own::get)
        .filter(KeyTransferRecord::isCopying)
        .map(KeyTransferRecord::transfer);
  }

  void check(Engine engine) {
    if (engine.appliedIndex() < sourceIndex) {
      throw new IllegalStateException(
          "replica %d is at index %d, but a transfer from it needs index %d"
              .formatted(source, engine.appliedIndex(), sourceIndex));
    }
  }
}
