package dev.kvorum.kvnode.shard.machine.query;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.format.WireBuffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/**
 * A page of keys of a range.
 *
 * @param range of user keys, {@code [start, end)} in either direction
 * @param rowsMax at least 1
 * @param bytesMax of keys and values together, which the last row may exceed
 */
public record ScanRequest(
    KeyRange range,
    Direction direction,
    Consistency consistency,
    int rowsMax,
    int bytesMax,
    Projection projection) {

  private static final int SPARE_ROWS = 16;
  private static final int SPARE_BYTES = 16 << 10;

  public ScanRequest {
    if (rowsMax < 1 || bytesMax < 1) {
      throw new IllegalArgumentException(
          "a page of " + rowsMax + " rows and " + bytesMax + " bytes");
    }
  }

  /** For every key with its value. */
  public ScanRequest(
      KeyRange range, Direction direction, Consistency consistency, int rowsMax, int bytesMax) {
    this(range, direction, consistency, rowsMax, bytesMax, Projection.ALL);
  }

  public ScanRequest with(Consistency other) {
    return new ScanRequest(range, direction, other, rowsMax, bytesMax, projection);
  }

  public ScanRequest with(int rows, int bytes) {
    return new ScanRequest(range, direction, consistency, rows, bytes, projection);
  }

  /** The same request for another range. */
  public ScanRequest within(KeyRange other) {
    return new ScanRequest(other, direction, consistency, rowsMax, bytesMax, projection);
  }

  /**
   * The request for some of the shards. Hashes spread the keys evenly, so a little more than an
   * even share is nearly always enough.
   */
  public ScanRequest shareOf(int shards, int allShards) {
    return with(
        share(rowsMax, shards, allShards, SPARE_ROWS),
        share(bytesMax, shards, allShards, SPARE_BYTES));
  }

  private static int share(int whole, int shards, int allShards, int spare) {
    long even = (long) whole * shards / allShards;
    return (int) Math.min(whole, even + even / 4 + spare);
  }

  /** The order of keys in the scan's direction. */
  public Comparator<byte[]> order() {
    return direction == Direction.FORWARD
        ? Arrays::compareUnsigned
        : (left, right) -> Arrays.compareUnsigned(right, left);
  }

  /** The part of the range that comes after a key in the scan's direction. */
  public KeyRange after(byte[] key) {
    return switch (direction) {
      case FORWARD -> new KeyRange(KeyRange.successor(key), range.end());
      case REVERSE -> new KeyRange(range.start(), key);
    };
  }

  /** The part that comes after a row, and after its folder if it has one; empty if none does. */
  public Optional<KeyRange> afterRow(byte[] key) {
    return projection
        .folderOf(key)
        .map(this::afterFolder)
        .orElseGet(() -> Optional.of(after(key)))
        .filter(rest -> !rest.isEmpty());
  }

  private Optional<KeyRange> afterFolder(byte[] folder) {
    KeyRange keys = KeyRange.prefix(folder);
    return switch (direction) {
      case FORWARD ->
          keys.openEnded() ? Optional.empty() : Optional.of(new KeyRange(keys.end(), range.end()));
      case REVERSE -> Optional.of(after(folder));
    };
  }

  public WireBuffer encode(WireBuffer out, boolean withProjection) {
    out.range(range).u8(direction == Direction.FORWARD ? 0 : 1);
    consistency.encode(out).u32(rowsMax).u32(bytesMax);
    if (withProjection) {
      out.u8(projection.content() == Projection.Content.VALUES ? 1 : 0);
      out.u32(projection.prefixBytes()).bytes(projection.delimiter());
    }
    return out;
  }

  public static ScanRequest decode(ByteBuffer in, boolean hasProjection) {
    return new ScanRequest(
        WireBuffer.range(in),
        WireBuffer.direction(in),
        Consistency.decode(in),
        in.getInt(),
        in.getInt(),
        hasProjection
            ? new Projection(
                WireBuffer.flag(in) ? Projection.Content.VALUES : Projection.Content.SIZES,
                in.getInt(),
                WireBuffer.bytes(in))
            : Projection.ALL);
  }
}
