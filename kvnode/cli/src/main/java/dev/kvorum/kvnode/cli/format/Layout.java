package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.Optional;
import java.util.Set;

/** Where in a text the keys and values are. */
sealed interface Layout {

  RowReader open(Reader text) throws IOException;

  /** Refuses a stream whose beginning has a doubt that a reader reports only at the end. */
  default void checkBeginning(Sample sample) throws IOException {}

  /** For people. */
  String description();

  /** An object for each row. */
  record Objects(RowDecoder decoder, FormatOrigin origin) implements Layout {

    @Override
    public RowReader open(Reader text) throws IOException {
      return new JsonRowReader(text, decoder, origin);
    }

    @Override
    public String description() {
      return "NDJSON";
    }
  }

  /** The JSON of another store. */
  record Source(SourceStore store, FormatOrigin origin, RowDecoder decoder) implements Layout {

    @Override
    public RowReader open(Reader text) throws IOException {
      return new SourceRowReader(text, store, origin, decoder);
    }

    @Override
    public String description() {
      return "JSON of " + store.title() + ", whose base64 is decoded (--format ndjson keeps it)";
    }
  }

  /** One object for all rows. */
  record PlainObject() implements Layout {

    @Override
    public RowReader open(Reader text) throws IOException {
      return new PlainObjectReader(text);
    }

    @Override
    public String description() {
      return "a JSON object with a member for each key";
    }
  }

  /** The lines of {@code kv scan}. */
  record ScanText() implements Layout {

    @Override
    public RowReader open(Reader text) {
      return new ScanTextReader(text);
    }

    @Override
    public String description() {
      return "text of kv scan, which has no TTLs";
    }
  }

  /** A table that {@code kv scan} may have printed. */
  record TableOrScan(Table table) implements Layout {

    @Override
    public RowReader open(Reader text) throws IOException {
      return new TableOrScanReader(text, table);
    }

    @Override
    public void checkBeginning(Sample sample) throws IOException {
      try {
        table.checkBeginning(sample);
      } catch (UnreadableFileException doubt) {
        throw TableOrScanReader.withAdvice(doubt);
      }
    }

    @Override
    public String description() {
      return table.description() + "; no TTLs";
    }
  }

  /**
   * @param isQuotingGuessed whether the table is refused if the quotes may be text
   * @param header what is known about it, for people
   * @param names the cells of the header
   * @param dataFrom the first line with data
   */
  record Table(
      char separator,
      Blanks blanks,
      Quoting quoting,
      boolean isQuotingGuessed,
      String header,
      Optional<Cells> names,
      long dataFrom,
      Columns columns,
      Set<String> ignoredFields)
      implements Layout {

    @Override
    public RowReader open(Reader text) throws IOException {
      return new TableRowReader(text, this);
    }

    @Override
    public void checkBeginning(Sample sample) throws IOException {
      if (isQuotingGuessed) {
        QuoteDetector.refuseDoubtfulBeginning(sample, this);
      }
    }

    @Override
    public String description() {
      String around = blanks == Blanks.TRIMMED ? " with blanks around it" : "";
      return "separator "
          + nameOf(separator)
          + around
          + (quoting == Quoting.OFF ? ", quotes are text, " : ", ")
          + header;
    }

    static String nameOf(char separator) {
      return separator == '\t' ? "tab" : "'" + separator + "'";
    }
  }
}
