package dev.kvorum.kvnode.shard.machine.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A user's value as the engine keeps it, little-endian: u8 format, u64 version; in formats 2, 4 and
 * 5 u64 deadline; in formats 4 and 5 u64 the time of its row in the expiry index; in format 5 u64
 * the stamp at which the deadline was set; the rest is the value.
 *
 * @param deadlineMillis the stamp at which the key expires, or {@link #NEVER}
 * @param indexedMillis the time of its row in the expiry index; before the deadline if its life was
 *     prolonged
 * @param setMillis the stamp at which the deadline was set, if the shard had an open {@code
 *     TimeGap} then; otherwise {@link #BEFORE_ALL_GAPS}
 */
public record StoredValue(
    long version, long deadlineMillis, long indexedMillis, long setMillis, byte[] value) {

  /** The deadline of a key that doesn't expire. */
  public static final long NEVER = Long.MAX_VALUE;

  public static final long BEFORE_ALL_GAPS = Long.MIN_VALUE;

  private static final byte PLAIN = 1;
  private static final byte WITH_DEADLINE = 2;
  private static final byte PROLONGED = 4;
  private static final byte STAMPED = 5;
  private static final int PLAIN_BYTES = 1 + Long.BYTES;
  private static final int DEADLINE_BYTES = PLAIN_BYTES + Long.BYTES;
  private static final int PROLONGED_BYTES = DEADLINE_BYTES + Long.BYTES;
  private static final int STAMPED_BYTES = PROLONGED_BYTES + Long.BYTES;

  private static final VarHandle NUMBERS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** A value that doesn't expire. */
  public StoredValue(long version, byte[] value) {
    this(version, NEVER, value);
  }

  public StoredValue(long version, long deadlineMillis, byte[] value) {
    this(version, deadlineMillis, deadlineMillis, BEFORE_ALL_GAPS, value);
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
    if (format == PROLONGED || format == STAMPED) {
      out.putLong(indexedMillis);
    }
    if (format == STAMPED) {
      out.putLong(setMillis);
    }
    return out.put(value).array();
  }

  private byte format() {
    if (deadlineMillis == NEVER) {
      return PLAIN;
    }
    if (setMillis != BEFORE_ALL_GAPS) {
      return STAMPED;
    }
    return indexedMillis == deadlineMillis ? WITH_DEADLINE : PROLONGED;
  }

  /** Throws {@link IllegalArgumentException} for a format that this build does not know. */
  public static StoredValue decode(byte[] bytes) {
    return new StoredValue(
        versionOf(bytes),
        deadlineOf(bytes),
        indexedMillisOf(bytes),
        setMillisOf(bytes),
        Arrays.copyOfRange(bytes, headerBytes(bytes), bytes.length));
  }

  /** How long the key still lives; empty: for ever. */
  public OptionalLong ttlMillis(LongSupplier nowMillis) {
    return deadlineMillis == NEVER
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(1, deadlineMillis - nowMillis.getAsLong()));
  }

  /** A copy with an empty value. */
  public static byte[] withoutValue(byte[] bytes) {
    return Arrays.copyOf(bytes, headerBytes(bytes));
  }

  /** As {@link #decode}, without a copy of the value. */
  public static long versionOf(byte[] bytes) {
    headerBytes(bytes);
    return number(bytes, 1);
  }

  /** As {@link #decode}, without a copy of the value. */
  public static long deadlineOf(byte[] bytes) {
    return headerBytes(bytes) >= DEADLINE_BYTES ? number(bytes, PLAIN_BYTES) : NEVER;
  }

  /** As {@link #decode}, without a copy of the value. */
  public static long indexedMillisOf(byte[] bytes) {
    return headerBytes(bytes) >= PROLONGED_BYTES
        ? number(bytes, DEADLINE_BYTES)
        : deadlineOf(bytes);
  }

  /** As {@link #decode}, without a copy of the value. */
  public static long setMillisOf(byte[] bytes) {
    return headerBytes(bytes) == STAMPED_BYTES ? number(bytes, PROLONGED_BYTES) : BEFORE_ALL_GAPS;
  }

  /** A copy of an encoded value with another version. */
  public static byte[] withVersion(byte[] bytes, long version) {
    byte[] changed = bytes.clone();
    NUMBERS.set(changed, 1, version);
    return changed;
  }

  /** Adds to all times of an encoded value, which are the numbers after its version. */
  public static byte[] shifted(byte[] bytes, long millis) {
    int end = headerBytes(bytes);
    byte[] shifted = end == PLAIN_BYTES ? bytes : bytes.clone();
    for (int at = PLAIN_BYTES; at < end; at += Long.BYTES) {
      NUMBERS.set(shifted, at, number(bytes, at) + millis);
    }
    return shifted;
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
      case STAMPED -> STAMPED_BYTES;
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
