package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.util.Base64;
import java.util.OptionalLong;

/**
 * Writes a table with the columns {@code key,value,key64,value64}. Each key and each value is in
 * one of its two columns: data that isn't text, or has control characters that editors would lose,
 * is base64url in the second.
 */
final class TableRowWriter implements RowWriter {

  private final CsvGenerator table;
  private long ttlsLeftOut;

  TableRowWriter(OutputStream out, char separator) throws IOException {
    CsvSchema schema =
        CsvSchema.builder()
            .addColumn("key")
            .addColumn("value")
            .addColumn("key" + Content.BASE64)
            .addColumn("value" + Content.BASE64)
            .setUseHeader(true)
            .setColumnSeparator(separator)
            .build();
    table = new CsvFactory().createGenerator(out);
    table.setSchema(schema);
    table.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
  }

  @Override
  public void write(String line) throws IOException {
    try (JsonRowReader row =
        new JsonRowReader(new StringReader(line), RowDecoder.STANDARD, FormatOrigin.GIVEN)) {
      switch (row.next().orElseThrow(() -> new IOException("no row: " + line))) {
        case Row.Pair(_, Content key, Content value, OptionalLong ttlMillis) -> {
          ttlsLeftOut += ttlMillis.isPresent() ? 1 : 0;
          table.writeStartArray();
          table.writeString(text(key));
          table.writeString(text(value));
          table.writeString(base64(key));
          table.writeString(base64(value));
          table.writeEndArray();
        }
        case Row.Malformed(_, String reason, _) -> throw new IOException(reason + ": " + line);
      }
    }
  }

  @Override
  public long ttlsLeftOut() {
    return ttlsLeftOut;
  }

  private static String text(Content content) {
    return content instanceof Content.Text(String text) && isPlain(text) ? text : "";
  }

  private static String base64(Content content) {
    return content instanceof Content.Text(String text) && isPlain(text)
        ? ""
        : Base64.getUrlEncoder().withoutPadding().encodeToString(content.bytes());
  }

  private static boolean isPlain(String text) {
    return text.chars()
        .noneMatch(c -> Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t');
  }

  @Override
  public void close() throws IOException {
    table.close();
  }
}
