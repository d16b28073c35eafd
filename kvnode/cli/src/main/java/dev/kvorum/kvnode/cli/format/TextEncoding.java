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

  private static final int BUFFER_BYTES = 64 << 10;

  private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] UTF_16LE_MARK = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] UTF_16BE_MARK = {(byte) 0xfe, (byte) 0xff};

  /**
   * @param file or its beginning; read as far as needed
   * @param asked wins over a guess, but not over a byte order mark, which is none
   */
  static TextEncoding detect(InputStream file, Optional<Charset> asked) throws IOException {
    byte[] head = file.readNBytes(BUFFER_BYTES);
    if (beginsWith(head, UTF_8_MARK)) {
      return new TextEncoding(StandardCharsets.UTF_8, UTF_8_MARK.length);
    }
    if (beginsWith(head, UTF_16LE_MARK)) {
      return new TextEncoding(StandardCharsets.UTF_16LE, UTF_16LE_MARK.length);
    }
    if (beginsWith(head, UTF_16BE_MARK)) {
      return new TextEncoding(StandardCharsets.UTF_16BE, UTF_16BE_MARK.length);
    }
    return new TextEncoding(asked.isPresent() ? asked.get() : guess(head, file), 0);
  }

  /** Bytes that can't be decoded are an error of the reader, never other characters. */
  Reader open(InputStream file) throws IOException {
    file.skipNBytes(markBytes);
    return new StrictReader(file, charset);
  }

  private static boolean beginsWith(byte[] head, byte[] mark) {
    return head.length >= mark.length && Arrays.equals(head, 0, mark.length, mark, 0, mark.length);
  }

  private static Charset guess(byte[] head, InputStream rest) throws IOException {
    if (head.length > 1 && head[0] != 0 && head[1] == 0) { // Latin letters have a zero byte there
      return StandardCharsets.UTF_16LE;
    }
    if (head.length > 1 && head[0] == 0 && head[1] != 0) {
      return StandardCharsets.UTF_16BE;
    }
    return EncodingGuess.of(head, rest);
  }
}
