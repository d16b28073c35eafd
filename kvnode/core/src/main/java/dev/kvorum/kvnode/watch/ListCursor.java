package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.text.Base64Text;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * How far a watch has come while it lists the existing keys.
 *
 * <p>As text it is opaque: the text of the {@link WatchCursor}, a dot, and base64url of the next
 * key with a checksum. The checksum includes the watch's prefix. Otherwise a watch of another
 * prefix would accept the cursor, and skip its own keys below the next key.
 */
public final class ListCursor {
  private static final char SEPARATOR = '.';

  private final WatchCursor changes;
  private final byte[] prefix;
  private final byte[] nextKey;

  /**
   * @param changes taken before the first key of the list was read (safety rule A14)
   * @param nextKey the client has all keys below this one
   */
  ListCursor(WatchCursor changes, byte[] prefix, byte[] nextKey) {
    this.changes = changes;
    this.prefix = prefix;
    this.nextKey = nextKey;
  }

  /** The changes after this cursor follow the list. */
  WatchCursor changes() {
    return changes;
  }

  /** The keys of a range that the client has not got yet. */
  KeyRange restOf(KeyRange keys) {
    return keys.intersect(new KeyRange(nextKey, KeyRange.ALL.end()));
  }

  /** The text that {@link #parse} reads. */
  public String text() {
    ByteBuffer key =
        ByteBuffer.allocate(nextKey.length + Integer.BYTES)
            .put(nextKey)
            .putInt(checksum(prefix, nextKey));
    return changes.text() + SEPARATOR + Base64Text.of(key.array());
  }

  /** Empty for a text that no node has given to a watch of this prefix. */
  public static Optional<ListCursor> parse(String text, byte[] prefix) {
    int separator = text.indexOf(SEPARATOR);
    if (separator < 0) {
      return Optional.empty();
    }
    return parseKey(text.substring(separator + 1), prefix)
        .flatMap(
            key ->
                WatchCursor.parse(text.substring(0, separator))
                    .map(changes -> new ListCursor(changes, prefix, key)));
  }

  private static Optional<byte[]> parseKey(String text, byte[] prefix) {
    byte[] bytes;
    try {
      bytes = Base64Text.bytes(text);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    int length = bytes.length - Integer.BYTES;
    if (length <= 0) {
      return Optional.empty();
    }
    byte[] key = Arrays.copyOf(bytes, length);
    boolean isSound = ByteBuffer.wrap(bytes).getInt(length) == checksum(prefix, key);
    return isSound ? Optional.of(key) : Optional.empty();
  }

  private static int checksum(byte[] prefix, byte[] key) {
    var crc = new CRC32C();
    crc.update(prefix);
    crc.update(key);
    return (int) crc.getValue();
  }
}
