package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * How the bytes of a file are characters.
 *
 * @param markBytes length of the byte order mark, which is no part of the text
 */
record TextEncoding(Charset charset, int markBytes) {

  private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] UTF_16LE_MARK = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] UTF_16BE_MARK = {(byte) 0xfe, (byte) 0xff};

  /**
   * The encoding that a byte order mark names, else the one that the user asks for, else UTF-8.
   *
   * @param head the beginning of the file
   */
  static TextEncoding of(byte[] head, Optional<Charset> asked) throws UnreadableFileException {
    if (beginsWith(head, UTF_8_MARK)) {
      return new TextEncoding(StandardCharsets.UTF_8, UTF_8_MARK.length);
    }
    if (beginsWith(head, UTF_16LE_MARK)) {
      return new TextEncoding(StandardCharsets.UTF_16LE, UTF_16LE_MARK.length);
    }
    if (beginsWith(head, UTF_16BE_MARK)) {
      return new TextEncoding(StandardCharsets.UTF_16BE, UTF_16BE_MARK.length);
    }
    // UTF-16 without a mark would pass for UTF-8, with a zero byte beside each Latin letter.
    if (asked.isEmpty() && head.length > 1 && (head[0] == 0 || head[1] == 0)) {
      throw new UnreadableFileException(
          1,
          "this is no text in UTF-8",
          "If it is UTF-16, add --encoding utf-16le or --encoding utf-16be.");
    }
    return new TextEncoding(asked.orElse(StandardCharsets.UTF_8), 0);
  }

  /** Bytes that can't be decoded are an error of the reader, never other characters. */
  Reader open(InputStream file) throws IOException {
    file.skipNBytes(markBytes);
    return new StrictReader(file, charset);
  }

  private static boolean beginsWith(byte[] head, byte[] mark) {
    return head.length >= mark.length && Arrays.equals(head, 0, mark.length, mark, 0, mark.length);
  }
}
