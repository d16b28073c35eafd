package dev.kvorum.kvnode.cli.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The cells of one row of a table.
 *
 * @param line in which the row begins, from 1
 */
record Cells(long line, List<String> cells) {

  String cell(int column) {
    return column >= 0 && column < cells.size() ? cells.get(column) : "";
  }

  /**
   * A rejected row, with each cell under a name such as {@code column1}.
   *
   * @param fields follow under their own names, so that an import of the rejects honours them
   */
  Row.Malformed malformed(Optional<Content> key, String reason, List<JsonMember> fields) {
    List<JsonMember> named = new ArrayList<>();
    for (String cell : cells) {
      named.add(JsonMember.string("column" + (named.size() + 1), cell));
    }
    named.addAll(fields);
    return new JsonRow(line, named).malformed(key, reason);
  }

  /** Whether it repeats a header, as in joined files, which may each have a byte order mark. */
  boolean repeats(Cells header) {
    return width() == header.width()
        && IntStream.range(0, width()).allMatch(i -> bare(cell(i)).equals(bare(header.cell(i))));
  }

  private static String bare(String cell) {
    return (cell.startsWith("\ufeff") ? cell.substring(1).replace("\"", "") : cell).strip();
  }

  /** How many there are without the empty ones at the end, which spreadsheets add. */
  int width() {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isEmpty()) {
      width--;
    }
    return width;
  }

  /** Whether the line is empty, has only blanks, or only separators. */
  boolean isBlank() {
    return width() == 0 || cells.size() == 1 && cells.getFirst().isBlank();
  }
}
