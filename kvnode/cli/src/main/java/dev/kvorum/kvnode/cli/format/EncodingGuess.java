package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Tells UTF-8 from windows-1252, which spreadsheets write where they don't write Unicode, and
 * refuses to guess among other encodings.
 */
final class EncodingGuess {

  private static final Charset WINDOWS = Charset.forName("windows-1252");

  private static final int BUFFER_BYTES = 64 << 10;

  /** So many letters outside ASCII don't follow each other in any language of windows-1252. */
  private static final int FOREIGN_RUN = 4;

  private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
  private final ByteBuffer bytes = ByteBuffer.allocate(2 * BUFFER_BYTES);
  private final CharBuffer chars = CharBuffer.allocate(2 * BUFFER_BYTES);

  private boolean hasUtf8Letters;
  private boolean hasOtherBytes;
  private boolean hasZero;
  private int run;
  private long line = 1;

  /** Line of the first run of letters that is no text in windows-1252, 0 without one. */
  private long foreignLine;

  private EncodingGuess() {}

  /**
   * @param head the first bytes
   * @param rest read to its end; its last character may be cut off
   * @throws UnreadableFileException where the user has to say it
   */
  static Charset of(byte[] head, InputStream rest) throws IOException {
    EncodingGuess guess = new EncodingGuess();
    for (byte[] next = head; next.length > 0; next = rest.readNBytes(BUFFER_BYTES)) {
      guess.inspect(next);
    }
    return guess.result();
  }

  private void inspect(byte[] next) {
    for (byte b : next) {
      run = b < 0 ? run + 1 : 0;
      line += b == '\n' ? 1 : 0;
      hasZero |= b == 0;
      if (run == FOREIGN_RUN && foreignLine == 0) {
        foreignLine = line;
      }
    }
    bytes.put(next).flip();
    CoderResult result = CoderResult.OVERFLOW;
    while (!result.isUnderflow()) {
      int from = bytes.position();
      result = decoder.decode(bytes, chars.clear(), false);
      // Only ASCII gives a character for each byte.
      hasUtf8Letters |= chars.position() < bytes.position() - from;
      if (result.isError()) {
        hasOtherBytes = true;
        bytes.position(bytes.position() + result.length());
      }
    }
    bytes.compact();
  }

  private Charset result() throws UnreadableFileException {
    if (!hasOtherBytes || hasUtf8Letters && !hasZero) { // in the second case its reader names them
      return StandardCharsets.UTF_8;
    }
    if (hasZero) {
      throw new UnreadableFileException(
          1,
          "this is no text",
          "Save a spreadsheet as CSV. Unpack a file first: gunzip -c FILE | kv import -");
    }
    if (foreignLine > 0) {
      throw new UnreadableFileException(
          foreignLine,
          "the encoding is neither UTF-8 nor windows-1252",
          "Say which: --encoding windows-1251, for example, or gbk.");
    }
    return WINDOWS;
  }
}
