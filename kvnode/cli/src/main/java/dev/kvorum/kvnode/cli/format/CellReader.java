package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvFactoryBuilder;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Splits text into rows of cells, by RFC 4180 with any separator and any line end, or without
 * quoting.
 */
final class CellReader implements Closeable {

  /** A cell that is longer has a quote that isn't closed, or is too large for the store anyway. */
  private static final int CELL_CHARS_MAX = 2 * Content.VALUE_BYTES_MAX;

  private static final String QUOTE_ADVICE =
      "A quote inside a cell is written twice: \"5\"\" pipe\". With --no-quoting quotes are text.";

  private static final CsvFactory KEEPING = factory().build();
  private static final CsvFactory TRIMMING =
      factory().enable(CsvParser.Feature.TRIM_SPACES).build();

  private final char separator;
  private final CsvParser parser;

  CellReader(Reader text, char separator, Blanks blanks, Quoting quoting) throws IOException {
    this.separator = separator;
    parser =
        switch (blanks) {
          case KEPT -> KEEPING.createParser(text);
          case TRIMMED -> TRIMMING.createParser(text);
        };
    CsvSchema schema = CsvSchema.emptySchema().withColumnSeparator(separator);
    parser.setSchema(quoting == Quoting.ON ? schema : schema.withoutQuoteChar());
    parser.enable(CsvParser.Feature.WRAP_AS_ARRAY);
    try {
      parser.nextToken(); // the array of all rows
    } catch (IOException broken) {
      throw unreadable(broken, 1);
    }
  }

  private static CsvFactoryBuilder factory() {
    return CsvFactory.builder()
        .streamReadConstraints(
            StreamReadConstraints.builder().maxStringLength(CELL_CHARS_MAX).build());
  }

  /** The next row, empty at the end. */
  Optional<Cells> next() throws IOException {
    long begin = parser.currentLocation().getLineNr();
    try {
      if (parser.nextToken() != JsonToken.START_ARRAY) {
        return Optional.empty();
      }
      List<String> cells = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        cells.add(parser.getText());
      }
      return Optional.of(new Cells(begin, cells));
    } catch (IOException broken) {
      throw unreadable(broken, begin);
    }
  }

  private IOException unreadable(IOException broken, long begin) {
    return switch (broken) {
      case CharacterCodingException _ -> undecodable(parser.currentLocation().getLineNr());
      case StreamConstraintsException _ ->
          new UnreadableFileException(
              begin,
              "a cell of this row has more than " + CELL_CHARS_MAX + " characters",
              "Is a quote not closed? " + QUOTE_ADVICE);
      case JsonProcessingException wrong
          when wrong.getOriginalMessage().contains("closing quote") ->
          new UnreadableFileException(begin, "a quote in this row is not closed", QUOTE_ADVICE);
      case JsonProcessingException _ ->
          new UnreadableFileException(
              begin,
              "something stands between a closing quote and the next '" + separator + "'",
              QUOTE_ADVICE);
      default -> broken;
    };
  }

  static UnreadableFileException undecodable(long line) {
    return new UnreadableFileException(
        line,
        "these bytes are no text in the file's encoding",
        "Name the encoding, as in --encoding windows-1252 for Western Europe or windows-1250 for Central Europe. Save a spreadsheet as CSV, and unpack a compressed file.");
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
