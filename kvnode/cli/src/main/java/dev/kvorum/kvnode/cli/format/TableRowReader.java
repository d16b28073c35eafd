package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads keys and values from the rows of a table. */
final class TableRowReader implements RowReader {

  private final QuoteDetector quotes;
  private final CellReader cells;
  private final Layout.Table table;
  private final OtherFields otherFields;
  private final ExportMark.Balance marks = new ExportMark.Balance();
  private long resumeLine = 1;
  private boolean hasRows;
  private long repeatedHeaders;
  private long firstRepeatedLine;

  TableRowReader(Reader text, Layout.Table table) throws IOException {
    quotes = new QuoteDetector(text, table);
    cells = new CellReader(quotes, table.separator(), table.blanks(), table.quoting());
    this.table = table;
    otherFields = new OtherFields(table.ignoredFields());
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
        hasRows = true;
        List<JsonMember> fields = table.columns().fields(row);
        for (JsonMember field : fields) {
          if (field.name().equals(ExportMark.FIELD)) {
            marks.add(field.text());
          }
        }
        return Optional.of(table.columns().row(row, fields, otherFields));
      }
      if (repeatedHeaders++ == 0) {
        firstRepeatedLine = row.line();
      }
    }
    if (table.isQuotingGuessed()) {
      quotes.endText();
      quotes.refuseIfDoubtful();
    }
    return Optional.empty();
  }

  @Override
  public Optional<String> gap() {
    return table.names().isEmpty() && !hasRows
        ? Optional.of("it has only empty cells")
        : marks.gap();
  }

  @Override
  public long resumeLine() {
    return resumeLine;
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (repeatedHeaders > 0) {
      String others = repeatedHeaders > 1 ? ", like " + (repeatedHeaders - 1) + " more" : "";
      warnings.add("line " + firstRepeatedLine + " repeats the header and is left out" + others);
    }
    // Other cells have shown that this file needs quoting, or it would have been refused.
    if (table.isQuotingGuessed() && quotes.joinedLine().isPresent()) {
      warnings.add(
          "quotes join line %s and the following ones into one value, although they look like rows"
              .formatted(quotes.joinedLine().get()));
    }
    return warnings;
  }

  @Override
  public void close() throws IOException {
    cells.close();
  }
}
