package dev.kvorum.kvnode.shard.machine.query;

import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.util.Arrays;
import java.util.Optional;

/**
 * What a scan returns of the keys in its range. A folder is the beginning of a key, up to and with
 * the first delimiter after the prefix. A page has one row for a folder: that of its first key in
 * the scan's direction, without the value.
 *
 * @param prefixBytes the length of the prefix that all keys of the range share
 * @param delimiter empty for a scan without folders
 */
public record Projection(Content content, int prefixBytes, byte[] delimiter) {

  /** What a row has besides key, version and TTL. */
  public enum Content {
    VALUES,
    SIZES
  }

  /** Every key with its value. */
  public static final Projection ALL = new Projection(Content.VALUES, 0, new byte[0]);

  /** Every key with the size of its value. */
  public static final Projection KEYS = new Projection(Content.SIZES, 0, new byte[0]);

  public Projection {
    if (prefixBytes < 0) {
      throw new IllegalArgumentException("a prefix of " + prefixBytes + " bytes");
    }
  }

  public boolean isAll() {
    return content == Content.VALUES && !hasFolders();
  }

  public boolean hasFolders() {
    return delimiter.length > 0;
  }

  /** Empty for a key that is listed by itself. */
  public Optional<byte[]> folderOf(byte[] key) {
    for (int at = prefixBytes; hasFolders() && at <= key.length - delimiter.length; at++) {
      int end = at + delimiter.length;
      if (Arrays.equals(key, at, end, delimiter, 0, delimiter.length)) {
        return Optional.of(Arrays.copyOf(key, end));
      }
    }
    return Optional.empty();
  }

  public boolean areInOneFolder(byte[] key, byte[] other) {
    Optional<byte[]> folder = folderOf(key);
    return folder.isPresent() && Arrays.equals(folder.get(), folderOf(other).orElse(null));
  }

  /** The row as a page has it. */
  public ScanResult.Row of(ScanResult.Row row) {
    return content == Content.SIZES || folderOf(row.key()).isPresent() ? row.withoutValue() : row;
  }
}
