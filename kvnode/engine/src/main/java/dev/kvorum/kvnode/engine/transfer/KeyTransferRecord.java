package dev.kvorum.kvnode.engine.transfer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.function.Function;

/**
 * A transfer as the receiving engine stores it, little-endian: u8 format, u8 phase, u32 generation,
 * u64 index, u64 source, u64 source index, the range's bytes.
 *
 * @param generation differs from that of every earlier transfer that may have left tombstones
 * @param index applied index of the batch that began the transfer
 */
record KeyTransferRecord(Phase phase, int generation, long index, KeyTransfer transfer) {

  private static final byte FORMAT = 1;
  private static final int FIXED_BYTES = 1 + 1 + 4 + 8 + 8 + 8;

  enum Phase {
    COPYING(1),
    /** The own engine has all pairs; the tombstones are being removed. */
    CLEARING(2);

    private final byte code;

    Phase(int code) {
      this.code = (byte) code;
    }

    static Phase of(byte code) {
      return switch (code) {
        case 1 -> COPYING;
        case 2 -> CLEARING;
        default -> throw new IllegalArgumentException("unknown phase of a key transfer: " + code);
      };
    }
  }

  /**
   * @param get reads a key of the own engine or of a view of it
   */
  static Optional<KeyTransferRecord> of(Function<byte[], Optional<byte[]>> get) {
    return get.apply(LocalKeys.TRANSFER).map(KeyTransferRecord::decode);
  }

  boolean isCopying() {
    return phase == Phase.COPYING;
  }

  boolean isSame(KeyTransferRecord other) {
    return phase == other.phase && generation == other.generation;
  }

  KeyTransferRecord copied() {
    return new KeyTransferRecord(Phase.CLEARING, generation, index, transfer);
  }

  byte[] encode() {
    return ByteBuffer.allocate(FIXED_BYTES + transfer.range().length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(FORMAT)
        .put(phase.code)
        .putInt(generation)
        .putLong(index)
        .putLong(transfer.source())
        .putLong(transfer.sourceIndex())
        .put(transfer.range())
        .array();
  }

  /**
   * Throws {@link IllegalArgumentException} for a format or phase that this version doesn't know.
   */
  static KeyTransferRecord decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    byte format = in.get();
    if (format != FORMAT) {
      throw new IllegalArgumentException("unknown format of a key transfer: " + format);
    }
    Phase phase = Phase.of(in.get());
    int generation = in.getInt();
    long index = in.getLong();
    long source = in.getLong();
    long sourceIndex = in.getLong();
    byte[] range = new byte[in.remaining()];
    in.get(range);
    return new KeyTransferRecord(
        phase, generation, index, new KeyTransfer(source, sourceIndex, range));
  }
}
