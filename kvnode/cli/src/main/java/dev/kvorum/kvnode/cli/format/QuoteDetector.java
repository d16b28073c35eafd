package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;

/** Finds out, while a table is read through it, whether its quotes enclose cells or are text. */
final class QuoteDetector extends Reader {
  private static final int BUFFER_CHARS = 8 << 10;

  private enum Place {
    CELL_START,
    PLAIN_CELL,
    QUOTED_CELL,
    AFTER_QUOTE
  }

  private final Reader text;
  private final char separator;
  private Place place = Place.CELL_START;
  private char previous;
  private long line = 1;

  private long firstQuoteLine;
  private long firstJoiningLine;
  private boolean hasTextAfterQuote;

  /**
   * Whether a cell has what only quoting explains: a doubled quote, or a line without a separator.
   */
  private boolean needsQuoting;

  private boolean hasClosedQuote;

  /** Of the current line, counting those in quotes. */
  private int separators;

  private int separatorsBefore;
  private boolean isBlank = true;
  private boolean continuesCell;

  /** Of the first line that has any: titles may precede it. */
  private int separatorsOfTable;

  private boolean hasLineWithoutSeparator;

  QuoteDetector(Reader text, char separator) {
    this.text = text;
    this.separator = separator;
  }

  /** Whether only a reading without quoting fits, as far as the text can be read ahead. */
  static boolean needsQuotingOff(Sample sample, char separator) throws IOException {
    try (var detector = new QuoteDetector(sample.allText(), separator)) {
      boolean isWhole = sample.whole() || sample.file().isPresent();
      try {
        char[] chars = new char[BUFFER_CHARS];
        int count = 0;
        while (count >= 0 && !detector.needsQuoting) {
          count = detector.read(chars, 0, chars.length);
        }
      } catch (CharacterCodingException cutOff) {
        isWhole = false; // the sample ends inside a character, or the full read reports the error
      }
      // After closed quotes, an open one is that of a file that was cut off.
      boolean hasLoneQuote =
          isWhole && detector.place == Place.QUOTED_CELL && !detector.hasClosedQuote;
      return !detector.needsQuoting && (detector.hasTextAfterQuote || hasLoneQuote);
    }
  }

  /**
   * The first line with a quoted cell in a file with tabs that can be read without quoting too;
   * else 0.
   */
  long ambiguousLine() {
    return separator == '\t' && !hasLineWithoutSeparator ? firstQuoteLine : 0;
  }

  /** The first line that looks like a row, and that quotes join with the next such line; else 0. */
  long joinedLine() {
    return firstJoiningLine == 0 && joinsRows() ? line - 1 : firstJoiningLine;
  }

  /** Whether this line continues a quoted cell, and it and the line before look like rows. */
  private boolean joinsRows() {
    return continuesCell && isLikeRow(separators) && isLikeRow(separatorsBefore);
  }

  private boolean isLikeRow(int count) {
    return count > 0 && (separator == '\t' || count == separatorsOfTable);
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = text.read(target, offset, length);
    for (int i = offset; i < offset + count; i++) {
      char next = target[i];
      boolean endsLine = next == '\r' || next == '\n';
      place = placeAfter(next, endsLine || next == separator);
      if (!endsLine) {
        isBlank &= next == ' ';
        separators += next == separator ? 1 : 0;
      } else if (next == '\r' || previous != '\r') {
        endLine();
      }
      previous = next;
    }
    return count;
  }

  private Place placeAfter(char next, boolean endsCell) {
    if (place == Place.QUOTED_CELL) {

      return next == '"' ? Place.AFTER_QUOTE : place;
    }
    hasClosedQuote |= place == Place.AFTER_QUOTE && endsCell;
    needsQuoting |= place == Place.AFTER_QUOTE && next == '"';
    if (endsCell) {
      return Place.CELL_START;
    }
    if (next == '"' && place == Place.CELL_START && firstQuoteLine == 0) {
      firstQuoteLine = line;
    }
    if (next == '"' && place != Place.PLAIN_CELL) {
      return Place.QUOTED_CELL;
    }
    if (place == Place.AFTER_QUOTE && next == ' ') {
      return place;
    }
    hasTextAfterQuote |= place == Place.AFTER_QUOTE;
    return Place.PLAIN_CELL;
  }

  private void endLine() {
    separatorsOfTable = separatorsOfTable == 0 ? separators : separatorsOfTable;
    boolean lacksSeparator = !isBlank && separators == 0 && separatorsOfTable > 0;
    hasLineWithoutSeparator |= lacksSeparator;
    needsQuoting |= lacksSeparator && continuesCell;
    if (firstJoiningLine == 0 && joinsRows()) {
      firstJoiningLine = line - 1;
    }
    separatorsBefore = isBlank ? separatorsBefore : separators;
    continuesCell = place == Place.QUOTED_CELL;
    line++;
    separators = 0;
    isBlank = true;
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
