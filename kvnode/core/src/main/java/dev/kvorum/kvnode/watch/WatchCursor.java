package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * How far a watch has come, in all hashes of a keyspace.
 *
 * <p>As text it is opaque: base64url of a version byte, the keyspace, each position, and a
 * checksum. Numbers have 7 bits in each byte.
 */
public final class WatchCursor {
  private static final byte VERSION = 1;

  /** Of one position: its end, and two numbers of 64 bits. */
  private static final int POSITION_BYTES_MAX = 25;

  private static final int HEAD_BYTES_MAX = 11;

  private final long keyspace;
  private final List<WatchPosition> positions;

  /** Made once, as many watches send the same cursor. Threads that race make equal ones. */
  private @Nullable String text;

  /**
   * @param keyspace the id of the keyspace. A later keyspace with the same name has other keys
   * @param positions sorted by their ranges of hashes. Together these ranges cover all hashes
   */
  public WatchCursor(long keyspace, List<WatchPosition> positions) {
    this.keyspace = keyspace;
    this.positions = joined(positions);
  }

  public long keyspace() {
    return keyspace;
  }

  public List<WatchPosition> positions() {
    return positions;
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

  /**
   * This cursor, with each {@link WatchPosition#seen} raised to that of another cursor. The watch
   * goes on at the same changes, but only from replicas that have applied so much.
   */
  WatchCursor havingSeen(WatchCursor other) {
    return combine(other, (own, theirs) -> own.havingSeen(theirs.seen()));
  }

  /** For each hash the further one of two cursors. */
  WatchCursor furthest(WatchCursor other) {
    return combine(
        other, (own, theirs) -> own.advancedTo(theirs.version()).havingSeen(theirs.seen()));
  }

  /** The cursor after all that the client may have seen. */
  WatchCursor atSeen() {
    return new WatchCursor(
        keyspace, positions.stream().map(own -> own.advancedTo(own.seen())).toList());
  }

  /** Whether it is further than another cursor in some hash of a range. */
  boolean isAheadOf(WatchCursor other, HashRange range) {
    return !furthest(other).in(range).equals(other.in(range));
  }

  /** The first hashes from one on in which the client may have seen more than it was told. */
  Optional<HashRange> firstBehind(long from) {
    return positions.stream()
        .filter(own -> own.range().to() > from && own.version() < own.seen())
        .findFirst()
        .map(own -> new HashRange(Math.max(from, own.range().from()), own.range().to()));
  }

  boolean hasPassed(KeyChange change) {
    int hash = PartitionKey.hash(change.key());
    return positions.stream()
        .anyMatch(own -> own.range().contains(hash) && change.version() <= own.version());
  }

  private WatchCursor combine(WatchCursor other, BinaryOperator<WatchPosition> both) {
    List<WatchPosition> combined = new ArrayList<>();
    for (int i = 0, j = 0; i < positions.size(); ) {
      WatchPosition own = positions.get(i);
      WatchPosition theirs = other.positions.get(j);
      WatchPosition part = both.apply(own.within(theirs.range()), theirs);
      combined.add(part.equals(own) ? own : part); // cursors share what they can
      i += own.range().to() == part.range().to() ? 1 : 0;
      j += theirs.range().to() == part.range().to() ? 1 : 0;
    }
    return new WatchCursor(keyspace, combined);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WatchCursor cursor
        && keyspace == cursor.keyspace
        && positions.equals(cursor.positions);
  }

  @Override
  public int hashCode() {
    return Objects.hash(keyspace, positions);
  }

  @Override
  public String toString() {
    return keyspace + " " + positions;
  }

  /** The text that {@link #parse} reads. */
  public String text() {
    String known = text;
    if (known == null) {
      known = encode();
      text = known;
    }
    return known;
  }

  private String encode() {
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
