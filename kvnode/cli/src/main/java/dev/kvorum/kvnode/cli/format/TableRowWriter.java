package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Writes a table with the columns {@code key,value,key64,value64,expiresAt,ttlMs,export}. Each key
 * and each value is in one of its two columns. It is base64url in the second if it isn't text, has
 * control characters that editors would lose, or would be a formula in a spreadsheet.
 */
final class TableRowWriter implements RowWriter {

  private static final List<String> HEADER =
      List.of(
          "key",
          "value",
          "key" + Content.BASE64,
          "value" + Content.BASE64,
          OtherFields.EXPIRES_AT,
          Lifetime.TTL_MS,
          ExportMark.FIELD);

  /**
   * Where numbers have a decimal comma, Excel splits each CSV file at semicolons, and so doesn't
   * see our quotes. A cell then also begins after each semicolon and each line break of a value.
   * Some spreadsheets take the full-width signs, too.
   */
  private static final Pattern FORMULA =
      Pattern.compile("^[\t\r]|(?:^|[;\r\n])[\\h\"]*+[-=+@\uff1d\uff0b\uff0d\uff20]");

  private static final Pattern NEGATIVE_NUMBER = Pattern.compile("-[0-9]+(\\.[0-9]+)?");

  private final CsvGenerator table;
  private boolean hasHeader;

  TableRowWriter(OutputStream out, char separator) throws IOException {
    table = new CsvFactory().createGenerator(out);
    table.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
    table.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
  }

  @Override
  public void write(CopiedRow row, Optional<ExportMark> mark) throws IOException {
    if (!hasHeader) {
      writeEmptyExport();
    }
    byte[] key = row.entry().keyBytes();
    byte[] value = row.entry().value();
    Optional<String> keyText = plainText(key);
    Optional<String> valueText = plainText(value);
    OptionalLong ttl = row.expiry().map(Lifetime.Until::ttlMillis).orElse(OptionalLong.empty());
    writeCells(
        List.of(
            keyText.orElse(""),
            valueText.orElse(""),
            keyText.isPresent() ? "" : base64(key),
            valueText.isPresent() ? "" : base64(value),
            row.expiry()
                .map(until -> Instant.ofEpochMilli(until.epochMillis()).toString())
                .orElse(OtherFields.NEVER),
            ttl.isPresent() ? Long.toString(ttl.getAsLong()) : "",
            mark.map(ExportMark::text).orElse("")));
  }

  /** A header alone is a complete table, so an export that fails before its first row has none. */
  @Override
  public void writeEmptyExport() throws IOException {
    writeCells(HEADER);
    hasHeader = true;
  }

  private void writeCells(List<String> cells) throws IOException {
    table.writeStartArray();
    for (String cell : cells) {
      table.writeString(cell);
    }
    table.writeEndArray();
  }

  private static Optional<String> plainText(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isFormula = FORMULA.matcher(text).find() && !NEGATIVE_NUMBER.matcher(text).matches();
    return !isFormula
            && isPlain(text)
            && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
        ? Optional.of(text)
        : Optional.empty();
  }

  /** Base64url may begin with a minus, like a formula. An apostrophe before it makes it text. */
  private static String base64(byte[] bytes) {
    String text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    return text.startsWith("-") ? "'" + text : text;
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
