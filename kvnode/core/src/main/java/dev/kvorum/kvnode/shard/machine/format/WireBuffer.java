package dev.kvorum.kvnode.shard.machine.format;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * A growing little-endian buffer with the few types that forwarded requests, their responses and
 * shard commands consist of.
 */
public final class WireBuffer {

  private static final byte OPEN = 0;
  private static final byte CLOSED = 1;
  private static final byte LOADING = 2;

  /** A bit beside these three. */
  private static final byte READ_ONLY = 8;

  /** The upper half of that byte says what the history keeps. */
  private static final int KEEPS_SHIFT = 4;

  private ByteBuffer out;

  public WireBuffer() {
    this(256);
  }

  public WireBuffer(int expectedBytes) {
    out = ByteBuffer.allocate(expectedBytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Grows once for so many further bytes, instead of step by step. */
  public WireBuffer reserve(int bytes) {
    var _ = room(bytes);
    return this;
  }

  public WireBuffer u8(int value) {
    room(1).put((byte) value);
    return this;
  }

  public WireBuffer u32(int value) {
    room(Integer.BYTES).putInt(value);
    return this;
  }

  public WireBuffer u64(long value) {
    room(Long.BYTES).putLong(value);
    return this;
  }

  public WireBuffer bytes(byte[] value) {
    return u32(value.length).raw(value);
  }

  /** Bytes whose length the reader knows. */
  public WireBuffer raw(byte[] value) {
    room(value.length).put(value);
    return this;
  }

  public WireBuffer text(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  public WireBuffer optional(OptionalLong value) {
    u8(value.isPresent() ? 1 : 0);
    return u64(value.orElse(0));
  }

  public WireBuffer hashes(HashRange range) {
    return u64(range.from()).u64(range.to());
  }

  public WireBuffer settings(ShardSettings settings) {
    int service = settings.loading() ? LOADING : settings.closed() ? CLOSED : OPEN;
    return u64(settings.defaultTtlMillis())
        .u8(
            service
                | (settings.readOnly() ? READ_ONLY : 0)
                | settings.historyKeeps().ordinal() << KEEPS_SHIFT)
        .u64(settings.versionsAbove())
        .u64(settings.historyMillis());
  }

  public WireBuffer positions(List<WatchPosition> positions) {
    u32(positions.size());
    positions.forEach(each -> hashes(each.range()).u64(each.version()).u64(each.seen()));
    return this;
  }

  public WireBuffer range(KeyRange range) {
    return bytes(range.start()).bytes(range.end());
  }

  /** Feeds the content to a digest, and begins again. */
  public void drainTo(MessageDigest digest) {
    digest.update(out.array(), 0, out.position());
    out.clear();
  }

  public byte[] done() {
    // A buffer that has grown for a large last field is exactly full.
    return out.hasRemaining() ? Arrays.copyOf(out.array(), out.position()) : out.array();
  }

  /**
   * Reads a whole message whose first byte is its version. Throws {@link IllegalArgumentException}
   * for another version, and where the bytes end too early or go on.
   */
  public static <T> T read(byte[] bytes, String what, byte version, Function<ByteBuffer, T> shape) {
    ByteBuffer in = in(bytes);
    try {
      byte found = in.get();
      if (found != version) {
        throw new IllegalArgumentException(what + " format " + found + ": from a newer version");
      }
      T value = shape.apply(in);
      if (in.hasRemaining()) {
        throw new IllegalArgumentException(what + " followed by " + in.remaining() + " more bytes");
      }
      return value;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          what + " that ends too early, after " + bytes.length + " bytes", e);
    }
  }

  public static ByteBuffer in(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  public static boolean flag(ByteBuffer in) {
    byte value = in.get();
    if (value != 0 && value != 1) {
      throw new IllegalArgumentException("flag " + value + ": from a newer version");
    }
    return value == 1;
  }

  public static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException(
          "a length of " + length + " in a message of " + in.limit() + " bytes");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  public static HashRange hashes(ByteBuffer in) {
    long from = in.getLong();
    long to = in.getLong();
    if (from < 0 || from >= to || to > HashRange.END) {
      throw new IllegalArgumentException("the hashes from " + from + " to " + to);
    }
    return new HashRange(from, to);
  }

  public static ShardSettings settings(ByteBuffer in) {
    long defaultTtlMillis = in.getLong();
    int both = Byte.toUnsignedInt(in.get());
    int keeps = both >> KEEPS_SHIFT;
    int service = (both - (keeps << KEEPS_SHIFT)) & ~READ_ONLY;
    if (service > LOADING || keeps >= HistoryKeeps.values().length) {
      throw new IllegalArgumentException("service " + both + ": from a newer version");
    }
    return new ShardSettings(
        defaultTtlMillis,
        service == CLOSED,
        in.getLong(),
        in.getLong(),
        HistoryKeeps.values()[keeps],
        service == LOADING,
        (both & READ_ONLY) != 0);
  }

  /** The number of elements that follow, each at least a byte long. */
  public static int count(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new IllegalArgumentException(
          "a count of " + count + " in a message of " + in.limit() + " bytes");
    }
    return count;
  }

  public static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> element) {
    int count = count(in);
    List<T> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      elements.add(element.apply(in));
    }
    return elements;
  }

  public static String text(ByteBuffer in) {
    return new String(bytes(in), StandardCharsets.UTF_8);
  }

  public static OptionalLong optional(ByteBuffer in) {
    boolean present = flag(in);
    long value = present ? in.getLong() : none(in);
    return present ? OptionalLong.of(value) : OptionalLong.empty();
  }

  /**
   * Reads a number that is unused in this kind of message and has to be zero: other values could
   * only come from a newer version.
   */
  public static long none(ByteBuffer in) {
    long value = in.getLong();
    if (value != 0) {
      throw new IllegalArgumentException("the number " + value + " in an unused field");
    }
    return value;
  }

  public static List<WatchPosition> positions(ByteBuffer in) {
    return list(in, each -> new WatchPosition(hashes(each), each.getLong(), each.getLong()));
  }

  public static KeyRange range(ByteBuffer in) {
    return new KeyRange(bytes(in), bytes(in));
  }

  public static Direction direction(ByteBuffer in) {
    return flag(in) ? Direction.REVERSE : Direction.FORWARD;
  }

  private ByteBuffer room(int bytes) {
    if (out.remaining() < bytes) {
      int size = Math.max(out.capacity() * 2, out.position() + bytes);
      out = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN).put(out.flip());
    }
    return out;
  }
}
