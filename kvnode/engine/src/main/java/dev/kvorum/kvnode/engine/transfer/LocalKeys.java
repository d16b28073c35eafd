package dev.kvorum.kvnode.engine.transfer;

import dev.kvorum.kvnode.engine.KeyRange;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The internal keys of a replica's engine, which readers don't see. They begin with {@code ff}, so
 * they sort above all others. The second byte is the type:
 *
 * <ul>
 *   <li>{@code ff 01}: the {@link KeyTransferRecord}
 *   <li>{@code ff 02}: exists while foreign keys are to be swept; u64 little-endian, the applied
 *       index from which on all batches still have their foreign keys
 *   <li>{@code ff 03, u32 big-endian generation, key}: a tombstone, which hides the source's pair
 *       of this key; no value. Tombstones are in the order of their keys, so that scans can merge
 *       them. Each stays until its transfer ends, even if the own engine gets the key again.
 * </ul>
 */
final class LocalKeys {

  private static final byte FIRST = (byte) 0xff;

  /** All keys that are not internal. */
  static final KeyRange VISIBLE = new KeyRange(new byte[0], new byte[] {FIRST});

  static final byte[] TRANSFER = {FIRST, 1};
  static final byte[] SWEEP = {FIRST, 2};
  static final KeyRange ALL_TOMBSTONES = KeyRange.prefix(new byte[] {FIRST, 3});

  /** The value of keys that need none. */
  static final byte[] NOTHING = {};

  private static final int MARK_BYTES = 2 + Integer.BYTES;

  private LocalKeys() {}

  /** Encodes an applied index. */
  static byte[] index(long index) {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(index).array();
  }

  static long index(byte[] value) {
    return ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  static boolean holds(byte[] key) {
    return key.length > 0 && key[0] == FIRST;
  }

  static void refuse(byte[] key) {
    if (holds(key)) {
      throw new IllegalArgumentException(
          "keys that begin with ff are internal: " + Arrays.toString(key));
    }
  }

  static byte[] tombstone(int generation, byte[] key) {
    return ByteBuffer.allocate(MARK_BYTES + key.length)
        .put(ALL_TOMBSTONES.start())
        .putInt(generation)
        .put(key)
        .array();
  }

  /** The range of the tombstones for a range of keys. */
  static KeyRange tombstones(int generation, KeyRange keys) {
    byte[] end =
        keys.openEnded()
            ? KeyRange.prefix(tombstone(generation, NOTHING)).end()
            : tombstone(generation, keys.end());
    return new KeyRange(tombstone(generation, keys.start()), end);
  }

  /** The key that a tombstone hides. */
  static byte[] keyOf(byte[] mark) {
    return Arrays.copyOfRange(mark, MARK_BYTES, mark.length);
  }
}
