package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;

/** Finds out, while a table is read through it, whether its quotes enclose cells or are text. */
final class QuoteDetector extends Reader {
  private static final int BUFFER_CHARS = 8 << 10;

  private static final String ADVICE =
      "Say which it is: with --quoting, quotes enclose cells and are removed; with --no-quoting, they are text.";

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

  private final QuotedCells quotedCells;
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

  /** Whether quotes join lines that don't look like rows. */
  private boolean joinsOtherLines;

  QuoteDetector(Reader text, Layout.Table table) {
    this(
        text,
        table.separator(),
        new QuotedCells(table.separator(), table.dataFrom(), table.columns()));
  }

  private QuoteDetector(Reader text, char separator, QuotedCells quotedCells) {
    this.quotedCells = quotedCells;
    this.text = text;
    this.separator = separator;
  }

  /** Whether only a reading without quoting fits, as far as the text can be read ahead. */
  static boolean needsQuotingOff(Sample sample, char separator) throws IOException {
    try (var detector =
        new QuoteDetector(
            sample.allText(), separator, new QuotedCells(separator, 1, Columns.FIRST_TWO))) {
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

  /** Reads a stream's beginning, so that doubtful quotes there are refused before any write. */
  static void refuseDoubtfulBeginning(Sample sample, Layout.Table table) throws IOException {
    try (var detector = new QuoteDetector(sample.allText(), table)) {
      try {
        detector.transferTo(Writer.nullWriter());
      } catch (CharacterCodingException cutOff) {
        // The sample ends inside a character, or the full read reports the error.
      }
      if (sample.whole()) {
        detector.endText();
      }
      boolean hasUnclosedQuote = sample.whole() && detector.place == Place.QUOTED_CELL;
      if (!hasUnclosedQuote) { // the full read reports that more exactly
        detector.refuseIfDoubtful();
      }
    }
  }

  /** Ends a last line that has no line break. */
  void endText() {
    if (previous != '\n' && previous != '\r') {
      take('\n');
    }
  }

  /** Refuses a text that can be read with and without quoting, with different results. */
  void refuseIfDoubtful() throws UnreadableFileException {
    if (needsQuoting || joinsOtherLines || quotedCells.showQuoting()) {
      return;
    }
    if (joinedLine().isPresent()) {
      throw new UnreadableFileException(
          firstJoiningLine,
          "quotes join it and the following lines into one value, although they look like rows",
          ADVICE);
    }
    Optional<Long> doubtful = quotedCells.doubtfulLine();
    if (separator == '\t' && doubtful.isPresent()) {
      throw new UnreadableFileException(
          doubtful.get(), "its quotes may enclose a cell, or be part of the text", ADVICE);
    }
  }

  /** The first line that looks like a row, and that quotes join with the next such line. */
  Optional<Long> joinedLine() {
    return firstJoiningLine == 0 || quotedCells.haveOwnLineBreaks()
        ? Optional.empty()
        : Optional.of(firstJoiningLine);
  }

  /** Whether this line continues a quoted cell, and it and the line before look like rows. */
  private boolean joinsRows() {
    return continuesCell && isLikeRow(separators) && isLikeRow(separatorsBefore);
  }

  private boolean isLikeRow(int count) {
    return count > 0
        && (count == separatorsOfTable || separator == '\t' && quotedCells.lastHasSeparator());
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = text.read(target, offset, length);
    for (int i = offset; i < offset + count; i++) {
      take(target[i]);
    }
    return count;
  }

  private void take(char next) {
    boolean endsLine = next == '\r' || next == '\n';
    boolean wasQuoted = place == Place.QUOTED_CELL;
    place = placeAfter(next, endsLine || next == separator);
    if (place != Place.QUOTED_CELL) {
      quotedCells.passUnquoted(next);
    } else if (wasQuoted) {
      quotedCells.passQuoted(next);
    } else if (previous != '"') {
      quotedCells.open(line);
    }
    if (!endsLine) {
      isBlank &= next == ' ';
      separators += next == separator ? 1 : 0;
    } else if (next == '\r' || previous != '\r') {
      endLine();
    }
    previous = next;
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
    joinsOtherLines |= continuesCell && !isBlank && !joinsRows();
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
