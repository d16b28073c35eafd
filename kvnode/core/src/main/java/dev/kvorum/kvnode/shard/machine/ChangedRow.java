package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * A row of the change index, little-endian: u8 type, u64 stamp; the rest is the key. A put with a
 * reserved version has type 3, and that u64 before the key.
 *
 * @param stampMillis when it was changed
 * @param reserved the version of the value, if a transaction has taken it before that of this row
 */
record ChangedRow(KeyChange.Type type, long stampMillis, OptionalLong reserved, byte[] key) {
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  byte[] encode() {
    var out = new WireBuffer(HEADER_BYTES + (reserved.isPresent() ? Long.BYTES : 0) + key.length);
    out.u8(reserved.isPresent() ? KeyChange.RESERVED_PUT : type.ordinal()).u64(stampMillis);
    reserved.ifPresent(out::u64);
    return out.raw(key).done();
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  static ChangedRow decode(byte[] bytes) {
    ByteBuffer in = WireBuffer.in(bytes);
    byte type = in.get();
    return new ChangedRow(
        KeyChange.typeOf(type),
        in.getLong(),
        type == KeyChange.RESERVED_PUT ? OptionalLong.of(in.getLong()) : OptionalLong.empty(),
        Arrays.copyOfRange(bytes, in.position(), bytes.length));
  }

  /** As {@link #decode}, without a copy of the key. */
  static long stampOf(byte[] bytes) {
    return WireBuffer.in(bytes).getLong(1);
  }
}
