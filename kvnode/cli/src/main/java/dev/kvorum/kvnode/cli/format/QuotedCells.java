package dev.kvorum.kvnode.cli.format;

import java.util.Optional;

/** Notes whether the quoted cells of a table look like the work of a spreadsheet. */
final class QuotedCells {

  private final char separator;
  private final long dataFrom;
  private final Columns columns;
  private int column;

  /** Where the current cell begins, if it is quoted. */
  private Optional<Long> cellLine = Optional.empty();

  private boolean cellHasSeparator;
  private boolean cellHasPunctuation;
  private boolean cellHasLineBreak;

  private boolean hasQuotedHeader;
  private boolean hidesSeparator;
  private boolean hasLineFeedInCell;
  private boolean hasReturnInCell;
  private boolean hasReturnAfterRow;

  /** Of the first key or value that is quoted. */
  private Optional<Long> firstLine = Optional.empty();

  /** Of the first key or value that is quoted although it has no comma or semicolon. */
  private Optional<Long> firstNeedlessLine = Optional.empty();

  QuotedCells(char separator, long dataFrom, Columns columns) {
    this.separator = separator;
    this.dataFrom = dataFrom;
    this.columns = columns;
  }

  /** Whether the program that wrote the table must have put quotes around cells. */
  boolean showQuoting() {
    return hasQuotedHeader || hidesSeparator || haveOwnLineBreaks();
  }

  /** Excel ends a row with CR LF, and a line inside a cell with LF alone. */
  boolean haveOwnLineBreaks() {
    return hasReturnAfterRow && hasLineFeedInCell && !hasReturnInCell;
  }

  /**
   * The first line with a key or a value whose quotes no spreadsheet explains. Excel ends its rows
   * with CR, and quotes a cell with a comma or a semicolon also in a file with tabs.
   */
  Optional<Long> doubtfulLine() {
    return hasReturnAfterRow ? firstNeedlessLine : firstLine;
  }

  boolean lastHasSeparator() {
    return cellHasSeparator;
  }

  void open(long line) {
    cellLine = Optional.of(line);
    cellHasSeparator = false;
    cellHasPunctuation = false;
    cellHasLineBreak = false;
  }

  void passQuoted(char next) {
    cellHasSeparator |= next == separator;
    cellHasPunctuation |= next == ',' || next == ';';
    cellHasLineBreak |= next == '\n' || next == '\r';
    hasLineFeedInCell |= next == '\n';
    hasReturnInCell |= next == '\r';
  }

  void passUnquoted(char next) {
    if (next == separator || next == '\n' || next == '\r') {
      cellLine.ifPresent(this::close);
      cellLine = Optional.empty();
      column = next == separator ? column + 1 : 0;
      hasReturnAfterRow |= next == '\r';
    }
  }

  private void close(long line) {
    if (line < dataFrom) {
      hasQuotedHeader |= line == dataFrom - 1;
      return;
    }
    hidesSeparator |= cellHasSeparator && !cellHasLineBreak;
    if (columns.hasContentIn(column)) {
      firstLine = firstLine.or(() -> cellLine);
      firstNeedlessLine =
          cellHasPunctuation ? firstNeedlessLine : firstNeedlessLine.or(() -> cellLine);
    }
  }
}
