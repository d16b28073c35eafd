package dev.kvorum.kvnode.cli.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Which columns of a table have the key and the value.
 *
 * @param width how many columns there are; cells beyond them are a mistake
 * @param others the names of the remaining columns of a header, by their index
 */
record Columns(int width, Column key, Column value, Map<Integer, String> others) {

  static final Columns FIRST_TWO = new Columns(2, Column.ofText(0), Column.ofText(1), Map.of());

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

    boolean hasBothForms() {
      return text != NONE && base64 != NONE;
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
      return binary.isEmpty()
          ? new Content.Text(row.cell(text))
          : Content.Binary.ofBase64(binary.startsWith("'") ? binary.substring(1) : binary);
    }
  }

  boolean hasContentIn(int index) {
    return key.has(index) || value.has(index);
  }

  /** The same columns, with the names that this header gives to the others. */
  Columns named(Cells header) {
    Map<Integer, String> names = new TreeMap<>();
    for (int index = 0; index < header.width(); index++) {
      if (!key.has(index) && !value.has(index)) {
        String name = header.cell(index).replace('\u00a0', ' ').strip();
        names.put(
            index,
            OtherFields.KNOWN.stream().filter(name::equalsIgnoreCase).findAny().orElse(name));
      }
    }
    return new Columns(width, key, value, names);
  }

  /** The cells of the other columns that aren't empty. */
  List<JsonMember> fields(Cells cells) {
    List<JsonMember> fields = new ArrayList<>();
    others.forEach(
        (index, name) -> {
          if (!cells.cell(index).isEmpty()) {
            fields.add(JsonMember.string(name, cells.cell(index)));
          }
        });
    return fields;
  }

  Row row(Cells cells, List<JsonMember> fields, OtherFields otherFields) {
    try {
      checkShape(cells);
      // Only an export has two columns for the key and two for the value.
      Lifetime unsaid =
          key.hasBothForms() && value.hasBothForms()
              ? new Lifetime.UnknownOfCopy()
              : new Lifetime.KeyspaceDefault();
      return Row.of(
          cells.line(), key.in(cells), value.in(cells), otherFields.lifetime(fields, unsaid));
    } catch (IllegalArgumentException wrong) {
      return cells.malformed(
          shownKey(cells),
          String.valueOf(wrong.getMessage()),
          fields.stream().filter(otherFields::matters).toList());
    }
  }

  private Optional<Content> shownKey(Cells cells) {
    try {
      return Optional.of(key.in(cells));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private void checkShape(Cells cells) {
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
  }
}
