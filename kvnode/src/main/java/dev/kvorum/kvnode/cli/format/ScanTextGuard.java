package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Passes a text on, unless {@code kv scan} may have printed it and a table would give it another
 * meaning: a table keeps backslashes and removes quotes, and a scan needs the opposite. Only a text
 * of {@link ScanLine}s in the order of their keys may be a scan.
 */
final class ScanTextGuard extends Reader {

  private static final int BUFFER_CHARS = 8 << 10;

  private final Reader text;
  private final StringBuilder line = new StringBuilder();
  private long lines;
  private byte[] lastKey = {};
  private boolean ascending = true;
  private boolean descending = true;
  private boolean wellFormed = true;

  /** The first line with two meanings, 0 without one. */
  private long ambiguousLine;

  ScanTextGuard(Reader text) {
    this.text = text;
  }

  /**
   * Whether the text may be a scan, as far as it can be read ahead.
   *
   * @throws UnreadableFileException if so, and a line has two meanings
   */
  static boolean check(Sample sample) throws IOException {
    try (var guard = new ScanTextGuard(sample.allText())) {
      try {
        char[] chars = new char[BUFFER_CHARS];
        int count = 0;
        while (count >= 0 && guard.mayBeScan()) {
          count = guard.inspect(chars, 0, chars.length);
        }
      } catch (CharacterCodingException cutOff) {
        // The sample ends inside a character, or the full read reports the error.
      }
      guard.refuseAmbiguous();
      return guard.mayBeScan() && guard.lines > 0;
    }
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = inspect(target, offset, length);
    refuseAmbiguous();
    return count;
  }

  private int inspect(char[] target, int offset, int length) throws IOException {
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
    if (ambiguousLine == 0
        && (next.contains("\\") || next.startsWith("\"") || next.contains("\t\""))) {
      ambiguousLine = lines;
    }
  }

  private boolean mayBeScan() {
    return wellFormed && (ascending || descending);
  }

  private void refuseAmbiguous() throws UnreadableFileException {
    if (mayBeScan() && ambiguousLine > 0) {
      throw new UnreadableFileException(
          ambiguousLine,
          "it may be text of kv scan or a table, which differ in backslashes and quotes",
          "Say which: --format scan or --format tsv.");
    }
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
