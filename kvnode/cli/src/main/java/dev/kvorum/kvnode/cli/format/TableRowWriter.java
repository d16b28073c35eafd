package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import dev.kvorum.client.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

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
  public void write(Entry entry, Optional<Duration> ttl) throws IOException {
    ttlsLeftOut += ttl.isPresent() ? 1 : 0;
    byte[] key = entry.keyBytes();
    byte[] value = entry.value();
    Optional<String> keyText = plainText(key);
    Optional<String> valueText = plainText(value);
    table.writeStartArray();
    table.writeString(keyText.orElse(""));
    table.writeString(valueText.orElse(""));
    table.writeString(keyText.isPresent() ? "" : base64(key));
    table.writeString(valueText.isPresent() ? "" : base64(value));
    table.writeEndArray();
  }

  @Override
  public long ttlsLeftOut() {
    return ttlsLeftOut;
  }

  private static Optional<String> plainText(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return isPlain(text) && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
        ? Optional.of(text)
        : Optional.empty();
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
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
