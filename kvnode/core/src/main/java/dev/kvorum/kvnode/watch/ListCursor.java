package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.text.Base64Text;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * How far a watch has come while it lists the existing keys.
 *
 * <p>As text it is opaque: the text of the {@link WatchCursor}, a dot, and base64url of the next
 * key with a checksum.
 */
public final class ListCursor {
  private static final char SEPARATOR = '.';

  private final WatchCursor changes;
  private final byte[] nextKey;

  /**
   * @param changes taken before the first key of the list was read (safety rule A14)
   * @param nextKey the client has all keys below this one
   */
  ListCursor(WatchCursor changes, byte[] nextKey) {
    this.changes = changes;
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
            .putInt(WatchCursor.checksum(ByteBuffer.wrap(nextKey)));
    return changes.text() + SEPARATOR + Base64Text.of(key.array());
  }

  /** Empty for a text that no node has given out. */
  public static Optional<ListCursor> parse(String text) {
    int separator = text.indexOf(SEPARATOR);
    if (separator < 0) {
      return Optional.empty();
    }
    return parseKey(text.substring(separator + 1))
        .flatMap(
            key ->
                WatchCursor.parse(text.substring(0, separator))
                    .map(changes -> new ListCursor(changes, key)));
  }

  private static Optional<byte[]> parseKey(String text) {
    byte[] bytes;
    try {
      bytes = Base64Text.bytes(text);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    int length = bytes.length - Integer.BYTES;
    boolean isSound =
        length > 0
            && ByteBuffer.wrap(bytes).getInt(length)
                == WatchCursor.checksum(ByteBuffer.wrap(bytes, 0, length));
    return isSound ? Optional.of(Arrays.copyOf(bytes, length)) : Optional.empty();
  }
}
