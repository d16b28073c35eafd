package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the usual lines of a part, with less work than a JSON parser. It stops before the first
 * other line: a deletion, a very long line, or one with a rare escape or a further member.
 */
final class PlainRows {

  private static final int LINE_BYTES_MAX = 128 << 10;

  private static final String ESCAPES = "\"\\nrt";
  private static final String ESCAPED = "\"\\\n\r\t";

  private final InputStream in;
  private final byte[] bytes = new byte[LINE_BYTES_MAX];
  private final byte[] unescaped = new byte[LINE_BYTES_MAX];

  /** The bytes that are in use, for the quick searches of a string. */
  private String text = "";

  private int lineStart;
  private int lineEnd;
  private int at;

  PlainRows(InputStream in) {
    this.in = in;
  }

  /** Empty at the end, and if the next line is no usual one. */
  Optional<BackupRow> next() throws IOException {
    lineEnd = text.indexOf('\n', lineStart);
    if (lineEnd < 0) {
      int kept = text.length() - lineStart;
      System.arraycopy(bytes, lineStart, bytes, 0, kept);
      int length = kept + in.readNBytes(bytes, kept, bytes.length - kept);
      text = new String(bytes, 0, length, ISO_8859_1);
      lineStart = 0;
      lineEnd = text.indexOf('\n', kept);
    }
    Optional<BackupRow> row;
    try {
      row = lineEnd < 0 ? Optional.empty() : row();
    } catch (IllegalArgumentException unusual) { // base64 or a number
      return Optional.empty();
    }
    lineStart = row.isPresent() ? lineEnd + 1 : lineStart;
    return row;
  }

  /** All that follows the last row that it has read. */
  InputStream rest() {
    return new SequenceInputStream(
        new ByteArrayInputStream(bytes, lineStart, text.length() - lineStart), in);
  }

  private Optional<BackupRow> row() {
    at = lineStart;
    byte[] key = skip("{\"key") ? content() : null;
    byte[] value = key != null && skip(",\"value") ? content() : null;
    long version = value != null && skip(",\"etag\":\"\\\"") ? numberUpTo('\\') : 0;
    if (key == null || value == null || version == 0 || !skip("\\\"\"")) {
      return Optional.empty();
    }
    long expiresAtMillis = skip(",\"expiresAtMillis\":") ? numberUpTo('}') : StoredValue.NEVER;
    return skip("}") && at == lineEnd
        ? Optional.of(new BackupRow(key, value, version, expiresAtMillis))
        : Optional.empty();
  }

  /** Reads the rest of a member's name, and its string. */
  private byte @Nullable [] content() {
    if (skip("\":\"")) {
      return unescapeUpToQuote();
    }
    int end = skip("64\":\"") ? text.indexOf('"', at, lineEnd) : -1;
    if (end < 0) {
      return null;
    }
    byte[] encoded = Arrays.copyOfRange(bytes, at, end);
    at = end + 1;
    return Base64.getUrlDecoder().decode(encoded);
  }

  private byte @Nullable [] unescapeUpToQuote() {
    int length = 0;
    for (int i = at; i < lineEnd; i++) {
      byte next = bytes[i];
      if (next == '"') {
        at = i + 1;
        return Arrays.copyOf(unescaped, length);
      }
      if (next == '\\') {
        int escape = bytes[++i] == '"' ? 0 : ESCAPES.indexOf(bytes[i]); // JSON has many quotes
        if (escape < 0) {
          return null;
        }
        next = (byte) ESCAPED.charAt(escape);
      }
      unescaped[length++] = next;
    }
    return null;
  }

  private long numberUpTo(char delimiter) {
    int from = at;
    while (at < lineEnd && bytes[at] != delimiter) {
      at++;
    }
    return Long.parseLong(text, from, at, 10);
  }

  private boolean skip(String expected) {
    boolean isThere = text.startsWith(expected, at);
    at += isThere ? expected.length() : 0;
    return isThere;
  }
}
