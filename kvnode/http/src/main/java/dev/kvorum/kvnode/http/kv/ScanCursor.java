package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.text.Base64Text;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Where a scan continues: the rest of its range, and its direction. Never a shard, since shards
 * move (safety rule 23).
 *
 * <p>As text it is opaque: base64url of a version byte, the direction, both ends with their
 * lengths, the listing, and a checksum that includes the keyspace, so that a cursor of another
 * keyspace is refused instead of silently listing other keys. Nodes before 0.8.0 ignore the bytes
 * of the listing, so paging goes on during an upgrade.
 *
 * @param listing empty in a cursor from such a node, and for a range that a request names
 */
public record ScanCursor(KeyRange range, Direction direction, Optional<Listing> listing) {

  private static final byte VERSION = 1;
  private static final byte FORWARD = 0;
  private static final byte REVERSE = 1;

  public ScanCursor(KeyRange range, Direction direction) {
    this(range, direction, Optional.empty());
  }

  public String text(String keyspace) {
    int rangeBytes = 2 + range.start().length + 2 + range.end().length;
    int listingBytes = listing.isPresent() ? Listing.BYTES : 0;
    ByteBuffer bytes = ByteBuffer.allocate(2 + rangeBytes + listingBytes + Integer.BYTES);
    bytes.put(VERSION);
    bytes.put(direction == Direction.FORWARD ? FORWARD : REVERSE);
    putKey(bytes, range.start());
    putKey(bytes, range.end());
    listing.ifPresent(each -> each.encode(bytes));
    bytes.putInt(checksum(keyspace, bytes.duplicate().flip()));
    return Base64Text.of(bytes.array());
  }

  public static ScanCursor parse(String text, String keyspace) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64Text.bytes(text));
      ByteBuffer checked = bytes.duplicate().limit(bytes.limit() - Integer.BYTES);
      if (bytes.get(0) != VERSION || bytes.getInt(checked.limit()) != checksum(keyspace, checked)) {
        throw refused();
      }
      bytes.limit(checked.limit()).position(1);
      Direction direction = bytes.get() == FORWARD ? Direction.FORWARD : Direction.REVERSE;
      var range = new KeyRange(key(bytes), key(bytes));
      return new ScanCursor(
          range,
          direction,
          bytes.hasRemaining() ? Optional.of(Listing.decode(bytes)) : Optional.empty());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException e) {
      throw refused();
    }
  }

  /** Whether this cursor can continue a scan that began as {@code begun}. */
  boolean canContinue(ScanCursor begun) {
    if (direction != begun.direction) {
      return false;
    }
    KeyRange whole = begun.range;
    return switch (direction) {
      case FORWARD ->
          Arrays.equals(range.end(), whole.end())
              && Arrays.compareUnsigned(range.start(), whole.start()) >= 0;
      case REVERSE ->
          Arrays.equals(range.start(), whole.start())
              && Arrays.equals(range.intersect(whole).end(), range.end());
    };
  }

  /** Refuses a request that is not the listing from which this cursor came. */
  void requireListing(Listing asked) {
    if (listing.isPresent() && !listing.get().equals(asked)) {
      throw Problem.of(ProblemType.BAD_CURSOR, listing.get().mismatchWith(asked)).asException();
    }
  }

  private static void putKey(ByteBuffer bytes, byte[] key) {
    bytes.putShort((short) key.length).put(key);
  }

  private static byte[] key(ByteBuffer bytes) {
    var key = new byte[Short.toUnsignedInt(bytes.getShort())];
    bytes.get(key);
    return key;
  }

  private static int checksum(String keyspace, ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(keyspace.getBytes(StandardCharsets.UTF_8));
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static Problem.ProblemException refused() {
    return Problem.of(
            ProblemType.BAD_CURSOR,
            "Send the cursor unchanged, as in the last line of the previous response, to the same"
                + " keyspace, or start without one.")
        .asException();
  }
}
