package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import java.util.Arrays;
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

  public ScanRequest with(Projection other) {
    return new ScanRequest(range, direction, consistency, rowsMax, bytesMax, other);
  }

  public ScanRequest with(int rows, int bytes) {
    return new ScanRequest(range, direction, consistency, rows, bytes, projection);
  }

  /** The same request for another range. */
  public ScanRequest within(KeyRange other) {
    return new ScanRequest(other, direction, consistency, rowsMax, bytesMax, projection);
  }

  public ScanRequest withAtMost(int rows, int bytes) {
    return with(Math.min(rows, rowsMax), Math.min(bytes, bytesMax));
  }

  /** The part of the range that comes after a key in the scan's direction. */
  public KeyRange after(byte[] key) {
    return switch (direction) {
      case FORWARD -> new KeyRange(Arrays.copyOf(key, key.length + 1), range.end());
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
}
