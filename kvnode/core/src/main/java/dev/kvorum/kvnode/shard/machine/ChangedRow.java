package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * A row of the change index, little-endian: u8 type, u64 stamp; the rest is the key. Before the
 * key, a put with a reserved version (type 3) has that u64, and a renewal (type 4) its deadline.
 * The highest bit of the type says that the history has the value.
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

  /** The key was deleted, or has expired. */
  record Removal(KeyChange.Type why) implements Change {}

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
          (reserved.isPresent() ? KeyChange.RESERVED_PUT : KeyChange.Type.PUT.ordinal())
              | (hasValue ? HAS_VALUE : 0);
      case Removal(KeyChange.Type why) -> why.ordinal();
      case Renewal _ -> RENEWAL;
    };
  }

  private OptionalLong number() {
    return switch (change) {
      case Put put -> put.reserved();
      case Removal _ -> OptionalLong.empty();
      case Renewal(long deadlineMillis) -> OptionalLong.of(deadlineMillis);
    };
  }

  /** Throws {@link IllegalArgumentException} for a type that this build does not know. */
  static ChangedRow decode(byte[] bytes) {
    ByteBuffer in = WireBuffer.in(bytes);
    byte type = (byte) (in.get() & ~HAS_VALUE);
    long stampMillis = in.getLong();
    Change change =
        switch (type) {
          case RENEWAL -> new Renewal(in.getLong());
          case KeyChange.RESERVED_PUT -> new Put(OptionalLong.of(in.getLong()), hasValue(bytes));
          default ->
              KeyChange.typeOf(type) == KeyChange.Type.PUT
                  ? new Put(OptionalLong.empty(), hasValue(bytes))
                  : new Removal(KeyChange.typeOf(type));
        };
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
