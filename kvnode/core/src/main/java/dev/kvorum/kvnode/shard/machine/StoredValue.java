package dev.kvorum.kvnode.shard.machine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A user's value as the engine keeps it, little-endian: u8 format, u64 version; in formats 2 and 4
 * u64 deadline; in format 4 u64 the time of its row in the expiry index; the rest is the value.
 *
 * @param deadlineMillis the stamp at which the key expires, or {@link #NEVER}
 * @param indexedMillis the time of its row in the expiry index; before the deadline if its life was
 *     prolonged
 */
public record StoredValue(long version, long deadlineMillis, long indexedMillis, byte[] value) {

  /** The deadline of a key that doesn't expire. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final byte PLAIN = 1;
  private static final byte WITH_DEADLINE = 2;
  private static final byte PROLONGED = 4;
  private static final int PLAIN_BYTES = 1 + Long.BYTES;
  private static final int DEADLINE_BYTES = PLAIN_BYTES + Long.BYTES;
  private static final int PROLONGED_BYTES = DEADLINE_BYTES + Long.BYTES;

  private static final VarHandle NUMBERS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** A value that doesn't expire. */
  public StoredValue(long version, byte[] value) {
    this(version, NEVER, value);
  }

  public StoredValue(long version, long deadlineMillis, byte[] value) {
    this(version, deadlineMillis, deadlineMillis, value);
  }

  public byte[] encode() {
    byte format = format();
    ByteBuffer out =
        ByteBuffer.allocate(headerBytes(format) + value.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(format)
            .putLong(version);
    if (format != PLAIN) {
      out.putLong(deadlineMillis);
    }
    if (format == PROLONGED) {
      out.putLong(indexedMillis);
    }
    return out.put(value).array();
  }

  private byte format() {
    if (deadlineMillis == NEVER) {
      return PLAIN;
    }
    return indexedMillis == deadlineMillis ? WITH_DEADLINE : PROLONGED;
  }

  /** Throws {@link IllegalArgumentException} for a format that this build does not know. */
  public static StoredValue decode(byte[] bytes) {
    return new StoredValue(
        versionOf(bytes),
        deadlineOf(bytes),
        indexedMillisOf(bytes),
        Arrays.copyOfRange(bytes, headerBytes(bytes), bytes.length));
  }

  /** How long the key still lives; empty: for ever. */
  OptionalLong ttlMillis(LongSupplier nowMillis) {
    return deadlineMillis == NEVER
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(1, deadlineMillis - nowMillis.getAsLong()));
  }

  /** A copy with an empty value. */
  static byte[] withoutValue(byte[] bytes) {
    return Arrays.copyOf(bytes, headerBytes(bytes));
  }

  /** As {@link #decode}, without a copy of the value. */
  static long versionOf(byte[] bytes) {
    headerBytes(bytes);
    return number(bytes, 1);
  }

  /** As {@link #decode}, without a copy of the value. */
  static long deadlineOf(byte[] bytes) {
    return headerBytes(bytes) >= DEADLINE_BYTES ? number(bytes, PLAIN_BYTES) : NEVER;
  }

  /** As {@link #decode}, without a copy of the value. */
  static long indexedMillisOf(byte[] bytes) {
    return headerBytes(bytes) == PROLONGED_BYTES
        ? number(bytes, DEADLINE_BYTES)
        : deadlineOf(bytes);
  }

  /** Whether a key with this deadline has expired at a stamp. */
  public static boolean isExpired(long deadlineMillis, long stampMillis) {
    return deadlineMillis <= stampMillis;
  }

  private static int headerBytes(byte format) {
    return switch (format) {
      case PLAIN -> PLAIN_BYTES;
      case WITH_DEADLINE -> DEADLINE_BYTES;
      case PROLONGED -> PROLONGED_BYTES;
      default ->
          throw new IllegalArgumentException("value format " + format + ": from a newer version");
    };
  }

  private static int headerBytes(byte[] bytes) {
    int header = headerBytes(bytes.length == 0 ? PLAIN : bytes[0]);
    if (bytes.length < header) {
      throw new IllegalArgumentException(
          "a value that ends too early, after " + bytes.length + " bytes");
    }
    return header;
  }

  private static long number(byte[] bytes, int at) {
    return (long) NUMBERS.get(bytes, at);
  }
}
