package dev.kvorum.kvnode.cli.format;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A line that {@code kv scan} prints: key, tab and value, with backslash escapes and no quoting.
 */
record ScanLine(Content key, Content value) {

  /** Each byte may be printed as four characters. */
  static final int CHARS_MAX = 4 * (Content.KEY_BYTES_MAX + Content.VALUE_BYTES_MAX) + 2;

  /** Empty if no scan prints such a line. */
  static Optional<ScanLine> parse(String line) {
    int tab = line.indexOf('\t');
    if (tab < 1) {
      return Optional.empty();
    }
    return unescape(line.substring(0, tab))
        .flatMap(key -> unescape(line.substring(tab + 1)).map(value -> new ScanLine(key, value)));
  }

  private static Optional<Content> unescape(String text) {
    if (text.chars().anyMatch(c -> c < ' ')) {
      return Optional.empty();
    }
    var bytes = new ByteArrayOutputStream();
    int from = 0;
    for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', from)) {
      bytes.writeBytes(text.substring(from, at).getBytes(StandardCharsets.UTF_8));
      int letter = at + 1 < text.length() ? "\\nrt".indexOf(text.charAt(at + 1)) : -1;
      if (letter >= 0) {
        bytes.write("\\\n\r\t".charAt(letter));
        from = at + 2;
      } else if (isHexEscape(text, at)) {
        from = at + 4;
        bytes.write(HexFormat.fromHexDigits(text, at + 2, from));
      } else {
        return Optional.empty();
      }
    }
    if (from == 0) {
      return Optional.of(new Content.Text(text));
    }
    bytes.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
    return Optional.of(new Content.Binary(bytes.toByteArray()));
  }

  private static boolean isHexEscape(String text, int at) {
    return at + 3 < text.length()
        && text.charAt(at + 1) == 'x'
        && HexFormat.isHexDigit(text.charAt(at + 2))
        && HexFormat.isHexDigit(text.charAt(at + 3));
  }
}
