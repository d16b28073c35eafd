package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.shard.machine.ChangesResult;
import dev.kvorum.kvnode.shard.machine.WatchPosition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * How far a watch has come, in all hashes of a keyspace.
 *
 * <p>As text it is opaque: base64url of a version byte, the keyspace, each position, and a
 * checksum. Numbers have 7 bits in each byte.
 *
 * @param keyspace its id: another one of the same name has other keys
 * @param positions in the order of their hashes, of which they have all
 */
public record WatchCursor(long keyspace, List<WatchPosition> positions) {
  private static final byte VERSION = 1;

  /** Of one position: its end, and two numbers of 64 bits. */
  private static final int POSITION_BYTES_MAX = 25;

  private static final int HEAD_BYTES_MAX = 11;

  public WatchCursor {
    positions = joined(positions);
  }

  /** For changes from now on. */
  static WatchCursor now(long keyspace) {
    return new WatchCursor(keyspace, List.of(WatchPosition.now(HashRange.ALL)));
  }

  /** The positions of a range of hashes. */
  List<WatchPosition> in(HashRange range) {
    return positions.stream()
        .filter(position -> position.overlaps(range))
        .map(position -> position.within(range))
        .toList();
  }

  WatchCursor after(ChangesResult.Page page) {
    return new WatchCursor(keyspace, page.advance(positions));
  }

  /** The same, when the client may have seen all states that another cursor tells of. */
  WatchCursor havingSeen(WatchCursor other) {
    List<WatchPosition> seen = new ArrayList<>();
    for (WatchPosition theirs : other.positions) {
      in(theirs.range()).forEach(own -> seen.add(own.havingSeen(theirs.seen())));
    }
    return new WatchCursor(keyspace, seen);
  }

  /** The text that {@link #parse} reads. */
  public String text() {
    ByteBuffer out =
        ByteBuffer.allocate(HEAD_BYTES_MAX + positions.size() * POSITION_BYTES_MAX + Integer.BYTES);
    out.put(VERSION);
    putNumber(out, keyspace);
    for (WatchPosition position : positions) {
      putNumber(out, position.range().to());
      putNumber(out, position.version());
      putNumber(out, position.seen() - position.version());
    }
    out.putInt(checksum(out.duplicate().flip()));
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(Arrays.copyOf(out.array(), out.position()));
  }

  /** Neighbours that are equally far are one. */
  private static List<WatchPosition> joined(List<WatchPosition> positions) {
    List<WatchPosition> joined = new ArrayList<>();
    for (WatchPosition position : positions) {
      if (!joined.isEmpty() && joined.getLast().isAsFarAs(position)) {
        HashRange before = joined.removeLast().range();
        joined.add(position.withRange(new HashRange(before.from(), position.range().to())));
      } else {
        joined.add(position);
      }
    }
    return List.copyOf(joined);
  }

  /** Empty for a text that no node has given out. */
  public static Optional<WatchCursor> parse(String text) {
    try {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      int end = in.limit() - Integer.BYTES;
      if (in.getInt(end) != checksum(in.duplicate().limit(end)) || in.get() != VERSION) {
        return Optional.empty();
      }
      in.limit(end);
      long keyspace = number(in);
      List<WatchPosition> positions = new ArrayList<>();
      for (long from = 0; from < HashRange.END; from = positions.getLast().range().to()) {
        var range = new HashRange(from, number(in));
        long version = number(in);
        positions.add(new WatchPosition(range, version, version + number(in)));
      }
      return in.hasRemaining()
          ? Optional.empty()
          : Optional.of(new WatchCursor(keyspace, positions));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  private static void putNumber(ByteBuffer out, long number) {
    long rest = number;
    while (rest >>> 7 != 0) {
      out.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    out.put((byte) rest);
  }

  private static long number(ByteBuffer in) {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.get();
      number |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return number;
      }
    }
    throw new IllegalArgumentException("a number of more than 64 bits");
  }

  private static int checksum(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
