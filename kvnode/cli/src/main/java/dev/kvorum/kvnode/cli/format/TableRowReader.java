package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads keys and values from the rows of a table. */
final class TableRowReader implements RowReader {

  private final CellReader cells;
  private final Layout.Table table;
  private long resumeLine = 1;
  private long repeatedHeaders;
  private long firstRepeatedLine;

  TableRowReader(CellReader cells, Layout.Table table) {
    this.cells = cells;
    this.table = table;
  }

  @Override
  public Optional<Row> next() throws IOException {
    for (Optional<Cells> next = cells.next(); next.isPresent(); next = cells.next()) {
      Cells row = next.get();
      resumeLine = row.line() + 1;
      if (row.line() < table.dataFrom() || row.isBlank()) {
        continue;
      }
      if (table.names().filter(row::repeats).isEmpty()) {
        return Optional.of(table.columns().row(row));
      }
      if (repeatedHeaders++ == 0) {
        firstRepeatedLine = row.line();
      }
    }
    return Optional.empty();
  }

  @Override
  public long resumeLine() {
    return resumeLine;
  }

  @Override
  public List<String> warnings() {
    String others = repeatedHeaders > 1 ? ", like " + (repeatedHeaders - 1) + " more" : "";
    return repeatedHeaders == 0
        ? List.of()
        : List.of("line " + firstRepeatedLine + " repeats the header and is left out" + others);
  }

  @Override
  public void close() throws IOException {
    cells.close();
  }
}
