package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Passes a text on, and detects whether {@code kv scan} may have printed it. A table keeps
 * backslashes and removes quotes, and a scan needs the opposite. Only a text of {@link ScanLine}s
 * in the order of their keys may be a scan.
 */
final class ScanTextDetector extends Reader {

  private static final int BUFFER_CHARS = 8 << 10;

  private final Reader text;
  private final Quoting quoting;
  private final StringBuilder line = new StringBuilder();
  private long lines;
  private byte[] lastKey = {};
  private boolean ascending = true;
  private boolean descending = true;
  private boolean wellFormed = true;

  private long ambiguousLine;

  /**
   * @param quoting of the table that the text is read as
   */
  ScanTextDetector(Reader text, Quoting quoting) {
    this.text = text;
    this.quoting = quoting;
  }

  /** Whether the text may be a scan, as far as it can be read ahead. */
  static boolean check(Sample sample) throws IOException {
    try (var detector = new ScanTextDetector(sample.allText(), Quoting.ON)) {
      try {
        char[] chars = new char[BUFFER_CHARS];
        int count = 0;
        while (count >= 0 && detector.mayBeScan()) {
          count = detector.read(chars, 0, chars.length);
        }
      } catch (CharacterCodingException cutOff) {
        // The sample ends inside a character, or the full read reports the error.
      }
      return detector.mayBeScan() && detector.lines > 0;
    }
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = text.read(target, offset, length);
    for (int i = offset; i < offset + count && mayBeScan(); i++) {
      if (target[i] == '\n') {
        inspectLine(line.toString());
        line.setLength(0);
      } else {
        wellFormed = line.append(target[i]).length() <= ScanLine.CHARS_MAX;
      }
    }
    return count;
  }

  private void inspectLine(String next) {
    Optional<ScanLine> parsed = ScanLine.parse(next);
    if (parsed.isEmpty()) {
      wellFormed = false;
      return;
    }
    byte[] key = parsed.get().key().bytes();
    if (lines++ > 0) {
      int order = Arrays.compareUnsigned(lastKey, key);
      ascending &= order < 0;
      descending &= order > 0;
    }
    lastKey = key;
    boolean losesQuotes = quoting == Quoting.ON && (next.startsWith("\"") || next.contains("\t\""));
    if (ambiguousLine == 0 && (next.contains("\\") || losesQuotes)) {
      ambiguousLine = lines;
    }
  }

  boolean mayBeScan() {
    return wellFormed && (ascending || descending);
  }

  /** The first line with a backslash or a quoted cell, 0 without one. */
  long ambiguousLine() {
    return ambiguousLine;
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
