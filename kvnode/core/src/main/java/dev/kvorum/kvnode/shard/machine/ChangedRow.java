package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * A row of the change index, little-endian: u8 type, u64 stamp; the rest is the key. Before the
 * key, a put or a deletion with a reserved version (types 3 and 5) has that u64, and a renewal
 * (type 4) its deadline. The highest bit of the type says that the history has the value.
 *
 * @param stampMillis when it was changed
 */
record ChangedRow(Change change, long stampMillis, byte[] key) {
  private static final int HEADER_BYTES = 1 + Long.BYTES;
  private static final byte RENEWAL = 4;
  private static final int HAS_VALUE = 0x80;

  /** What has happened to the key. */
  sealed interface Change {}

  /**
   * @param reserved the version of the value, if a transaction has taken it before that of the row
   * @param hasValue whether the history has the value, in {@link EngineKeys#changedValue}
   */
  record Put(OptionalLong reserved, boolean hasValue) implements Change {}

  /**
   * The key was deleted, or has expired.
   *
   * @param reserved the version that a transaction has answered for the deletion
   */
  record Removal(KeyChange.Type why, OptionalLong reserved) implements Change {}

  /** The key has got another deadline, and keeps its value and version. */
  record Renewal(long deadlineMillis) implements Change {}

  byte[] encode() {
    var out = new WireBuffer(HEADER_BYTES + (number().isPresent() ? Long.BYTES : 0) + key.length);
    out.u8(type()).u64(stampMillis);
    number().ifPresent(out::u64);
    return out.raw(key).done();
  }

  private int type() {
    return switch (change) {
      case Put(OptionalLong reserved, boolean hasValue) ->
          KeyChange.codeOf(KeyChange.Type.PUT, reserved) | (hasValue ? HAS_VALUE : 0);
      case Removal(KeyChange.Type why, OptionalLong reserved) -> KeyChange.codeOf(why, reserved);
      case Renewal _ -> RENEWAL;
    };
  }

  private OptionalLong number() {
    return switch (change) {
      case Put put -> put.reserved();
      case Removal removal -> removal.reserved();
      case Renewal(long deadlineMillis) -> OptionalLong.of(deadlineMillis);
    };
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  static ChangedRow decode(byte[] bytes) {
    ByteBuffer in = WireBuffer.in(bytes);
    byte type = (byte) (in.get() & ~HAS_VALUE);
    long stampMillis = in.getLong();
    OptionalLong reserved =
        KeyChange.isReserved(type) ? OptionalLong.of(in.getLong()) : OptionalLong.empty();
    Change change;
    if (type == RENEWAL) {
      change = new Renewal(in.getLong());
    } else if (KeyChange.typeOf(type) == KeyChange.Type.PUT) {
      change = new Put(reserved, hasValue(bytes));
    } else {
      change = new Removal(KeyChange.typeOf(type), reserved);
    }
    return new ChangedRow(
        change, stampMillis, Arrays.copyOfRange(bytes, in.position(), bytes.length));
  }

  /** As {@link #decode}, without a copy of the key. */
  static long stampOf(byte[] bytes) {
    return WireBuffer.in(bytes).getLong(1);
  }

  static boolean hasValue(byte[] bytes) {
    return (bytes[0] & HAS_VALUE) != 0;
  }
}
