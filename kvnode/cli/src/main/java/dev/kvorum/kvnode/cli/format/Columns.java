package dev.kvorum.kvnode.cli.format;

import java.util.OptionalLong;

/**
 * Which columns of a table have the key and the value.
 *
 * @param width how many columns there are; cells beyond them are a mistake
 */
record Columns(int width, Column key, Column value) {

  static final Columns FIRST_TWO = new Columns(2, Column.ofText(0), Column.ofText(1));

  /**
   * Where a key or a value is; {@link #NONE} where there is no such column.
   *
   * @param base64 has what isn't text, and then the other one is empty
   */
  record Column(int text, int base64) {

    static final int NONE = -1;

    static Column ofText(int index) {
      return new Column(index, NONE);
    }

    boolean isKnown() {
      return text != NONE || base64 != NONE;
    }

    boolean has(int index) {
      return index == text || index == base64;
    }

    boolean isIn(int columns) {
      return text != NONE && text < columns || base64 != NONE && base64 < columns;
    }

    boolean isTwiceIn(Cells row) {
      return !row.cell(text).isEmpty() && !row.cell(base64).isEmpty();
    }

    Content in(Cells row) {
      String binary = row.cell(base64);
      return binary.isEmpty() ? new Content.Text(row.cell(text)) : Content.Binary.ofBase64(binary);
    }
  }

  Row row(Cells cells) {
    try {
      return pair(cells);
    } catch (IllegalArgumentException wrong) {
      return cells.malformed(String.valueOf(wrong.getMessage()));
    }
  }

  private Row.Pair pair(Cells cells) {
    if (cells.width() > width) {
      throw new IllegalArgumentException(
          "it has "
              + cells.width()
              + " columns, and the file has "
              + width
              + "; a cell with a separator in it needs quotes");
    }
    if (!value.isIn(cells.cells().size())) {
      throw new IllegalArgumentException(
          "it ends before the value; an empty value needs its separator, too");
    }
    if (key.isTwiceIn(cells) || value.isTwiceIn(cells)) {
      throw new IllegalArgumentException("it has both text and base64; leave one empty");
    }
    return Row.of(cells.line(), key.in(cells), value.in(cells), OptionalLong.empty());
  }
}
