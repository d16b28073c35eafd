package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a table, and warns if it may be text of {@code kv scan} with another meaning. */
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
    try {
      return rows.next();
    } catch (UnreadableFileException noTable) {
      throw detector.mayBeScan() ? withAdvice(noTable) : noTable;
    }
  }

  @Override
  public long resumeLine() {
    return rows.resumeLine();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(rows.warnings());
    if (detector.mayBeScan() && table.separator() != '\t') {
      warnings.add("its tabs are read as data. " + ADVICE);
    } else if (detector.mayBeScan() && detector.ambiguousLine() > 0) {
      warnings.add(
          "it is read as a table, so cells keep backslashes%s, first in line %s. %s"
              .formatted(
                  table.quoting() == Quoting.ON ? " and lose quotes" : "",
                  detector.ambiguousLine(),
                  ADVICE));
    }
    return warnings;
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
