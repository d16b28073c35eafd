package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.List;
import java.util.Optional;

/** Reads a table, and refuses it if it may be text of {@code kv scan} with another meaning. */
final class TableOrScanReader implements RowReader {

  private static final String ADVICE = "If kv scan has printed it, import it with --format scan.";

  private final ScanTextDetector detector;
  private final RowReader rows;
  private final Layout.Table table;

  TableOrScanReader(Reader text, Layout.Table table) throws IOException {
    detector = new ScanTextDetector(text, table.quoting());
    rows = table.open(detector);
    this.table = table;
  }

  static UnreadableFileException withAdvice(UnreadableFileException noTable) {
    return new UnreadableFileException(noTable, ADVICE);
  }

  @Override
  public Optional<Row> next() throws IOException {
    Optional<Row> row;
    try {
      row = rows.next();
    } catch (UnreadableFileException noTable) {
      throw detector.mayBeScan() ? withAdvice(noTable) : noTable;
    }
    if (row.isEmpty() && detector.mayBeScan()) {
      refuseIfAmbiguous();
    }
    // If kv scan has printed the text, its permanent keys must not get a default TTL unasked.
    return row.map(
        read -> read instanceof Row.Pair pair ? pair.with(new Lifetime.UnknownOfCopy()) : read);
  }

  private void refuseIfAmbiguous() throws UnreadableFileException {
    if (table.separator() != '\t') {
      throw new UnreadableFileException(
          1, "its tabs may be data or separators", ADVICE + " For a table: --format csv.");
    }
    if (detector.ambiguousLine() > 0) {
      throw new UnreadableFileException(
          detector.ambiguousLine(),
          "a table and the text of kv scan mean different things by its backslashes or quotes",
          ADVICE + " For a table: --format tsv.");
    }
  }

  @Override
  public long resumeLine() {
    return rows.resumeLine();
  }

  @Override
  public List<String> warnings() {
    return rows.warnings();
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
