package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A row of the change index, little-endian: u8 type, u64 stamp; the rest is the key.
 *
 * @param stampMillis when it was changed
 */
record ChangedRow(KeyChange.Type type, long stampMillis, byte[] key) {
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + key.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put((byte) type.ordinal())
        .putLong(stampMillis)
        .put(key)
        .array();
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  static ChangedRow decode(byte[] bytes) {
    return new ChangedRow(
        KeyChange.typeOf(bytes[0]),
        stampOf(bytes),
        Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
  }

  /** As {@link #decode}, without a copy of the key. */
  static long stampOf(byte[] bytes) {
    return WireBuffer.in(bytes).getLong(1);
  }
}
