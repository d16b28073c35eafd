package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A row of the change index, little-endian: u8 type, u64 stamp; the rest is the key. Before the
 * key, a put or a deletion with a reserved version (types 3 and 5) has that u64, and a renewal
 * (type 4) its deadline. Then a small value may follow, after its u32 length.
 *
 * @param stampMillis when it was changed
 */
public record ChangedRow(Change change, long stampMillis, byte[] key) {
  /**
   * A larger value has a row of its own, {@link EngineKeys#changedValue}, which is deleted unread.
   */
  private static final int VALUE_BYTES_MAX = 256;

  private static final int HEADER_BYTES = 1 + Long.BYTES;
  private static final byte RENEWAL = 4;

  /** Bits of the type. */
  private static final int HAS_VALUE = 0x40;

  private static final int HAS_VALUE_ROW = 0x80;

  /** What has happened to the key. */
  sealed interface Change {}

  /**
   * @param reserved the version of the value, if a transaction has taken it before that of the row
   * @param value if the history keeps it; a row that is decoded has only a small one
   */
  record Put(OptionalLong reserved, Optional<byte[]> value) implements Change {}

  /**
   * The key was deleted, or has expired.
   *
   * @param reserved the version that a transaction has answered for the deletion
   */
  record Removal(KeyChange.Type why, OptionalLong reserved) implements Change {}

  /** The key has got another deadline, and keeps its value and version. */
  record Renewal(long deadlineMillis) implements Change {}

  /** The value that needs a row of its own. */
  Optional<byte[]> largeValue() {
    return value().filter(value -> value.length > VALUE_BYTES_MAX);
  }

  /** Of key and value. */
  int bytes() {
    return key.length + value().map(value -> value.length).orElse(0);
  }

  private Optional<byte[]> value() {
    return change instanceof Put put ? put.value() : Optional.empty();
  }

  byte[] encode() {
    OptionalLong number = number();
    boolean hasValueRow = largeValue().isPresent();
    Optional<byte[]> small = hasValueRow ? Optional.empty() : value();
    var out =
        new WireBuffer(
            HEADER_BYTES
                + (number.isPresent() ? Long.BYTES : 0)
                + (small.isPresent() ? Integer.BYTES + small.get().length : 0)
                + key.length);
    out.u8(type() | (small.isPresent() ? HAS_VALUE : 0) | (hasValueRow ? HAS_VALUE_ROW : 0))
        .u64(stampMillis);
    number.ifPresent(out::u64);
    small.ifPresent(out::bytes);
    return out.raw(key).done();
  }

  private int type() {
    return switch (change) {
      case Put put -> KeyChange.codeOf(KeyChange.Type.PUT, put.reserved());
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
    byte type = (byte) (in.get() & ~(HAS_VALUE | HAS_VALUE_ROW));
    long stampMillis = in.getLong();
    OptionalLong reserved =
        KeyChange.isReserved(type) ? OptionalLong.of(in.getLong()) : OptionalLong.empty();
    Change change;
    if (type == RENEWAL) {
      change = new Renewal(in.getLong());
    } else if (KeyChange.typeOf(type) == KeyChange.Type.PUT) {
      change =
          new Put(
              reserved,
              (bytes[0] & HAS_VALUE) == 0 ? Optional.empty() : Optional.of(WireBuffer.bytes(in)));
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

  /** Adds to the stamp of an encoded row, and to the deadline of a renewal. */
  static byte[] shifted(byte[] bytes, long millis) {
    byte[] shifted = bytes.clone();
    ByteBuffer row = WireBuffer.in(shifted).putLong(1, stampOf(bytes) + millis);
    if (bytes[0] == RENEWAL && row.getLong(HEADER_BYTES) != StoredValue.NEVER) {
      row.putLong(HEADER_BYTES, row.getLong(HEADER_BYTES) + millis);
    }
    return shifted;
  }

  static boolean hasValueRow(byte[] bytes) {
    return (bytes[0] & HAS_VALUE_ROW) != 0;
  }
}
