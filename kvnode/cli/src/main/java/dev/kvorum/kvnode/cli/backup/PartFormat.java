package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.text.JsonLines;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Rows as gzipped lines of JSON. A line is that of a scan, with the end of the key's life by the
 * wall clock.
 *
 * <pre>{@code
 * {"key":"a","value":"1","etag":"\"7\""}
 * {"key64":"_w","value64":"AAE","etag":"\"8\"","expiresAtMillis":1798250000000}
 * {"key":"only an increment has these","deleted":true}
 * {"key":"of a salvaged leaderless replica","deleted":true,"etag":"\"9\""}
 * }</pre>
 */
final class PartFormat {

  private static final JsonFactory JSON = new JsonFactory();
  private static final int BUFFER_BYTES = 64 << 10;

  private PartFormat() {}

  /** Writes rows as lines. */
  private static final class LineWriter implements Closeable {

    private final JsonLines lines = new JsonLines();
    private final JsonGenerator json;

    /** Closing it leaves {@code out} open. */
    LineWriter(OutputStream out) throws IOException {
      json = lines.open(out);
    }

    void write(BackupRow row) throws IOException {
      json.writeStartObject();
      lines.member(json, "key", row.key());
      if (row.isDeletion()) {
        json.writeBooleanField("deleted", true);
      } else {
        lines.member(json, "value", row.value());
      }
      if (row.version() != 0) {
        json.writeStringField("etag", "\"" + row.version() + "\"");
      }
      if (!row.isDeletion() && row.expiresAtMillis() != StoredValue.NEVER) {
        json.writeNumberField("expiresAtMillis", row.expiresAtMillis());
      }
      json.writeEndObject();
      json.writeRaw('\n');
    }

    @Override
    public void close() throws IOException {
      json.close();
    }
  }

  /** Packs some rows as members of a gzip file. A part is a sequence of such members. */
  static byte[] pack(List<BackupRow> rows) throws IOException {
    var packed =
        new ByteArrayOutputStream(rows.stream().mapToInt(BackupRow::bytes).sum() + BUFFER_BYTES);
    try (var gzip = new FastGzip(packed);
        var lines = new LineWriter(gzip)) {
      for (BackupRow row : rows) {
        lines.write(row);
      }
    }
    return packed.toByteArray();
  }

  /** The bytes are no gzipped rows. */
  static final class NoPartException extends Exception {

    private static final long serialVersionUID = 1;

    NoPartException(Exception cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Reads the rows of one part. */
  static final class Unpacker implements Closeable {

    private final InputStream in;

    private final PlainRows plain;
    private long rowCount;

    /** Reads all lines from the first unusual one on. */
    private @Nullable JsonParser parser;

    Unpacker(byte[] part) throws NoPartException {
      try {
        in = new GZIPInputStream(new ByteArrayInputStream(part), BUFFER_BYTES);
      } catch (IOException e) {
        throw new NoPartException(e);
      }
      plain = new PlainRows(in);
    }

    /** The next rows, until they have some bytes; none at the end. */
    List<BackupRow> next(int bytesMin) throws NoPartException {
      List<BackupRow> rows = new ArrayList<>();
      try {
        for (int bytes = 0; bytes < bytesMin; bytes += rows.getLast().bytes()) {
          Optional<BackupRow> row = nextRow();
          if (row.isEmpty()) {
            break;
          }
          rows.add(row.get());
          rowCount++;
        }
      } catch (IOException | IllegalArgumentException e) {
        throw new NoPartException(e);
      }
      return rows;
    }

    private Optional<BackupRow> nextRow() throws IOException {
      if (parser == null) {
        Optional<BackupRow> usual = plain.next();
        if (usual.isPresent()) {
          return usual;
        }
        parser = JSON.createParser(plain.rest());
      }
      return parser.nextToken() == null ? Optional.empty() : Optional.of(row(parser));
    }

    private BackupRow row(JsonParser parser) throws IOException {
      byte[] key = null;
      byte[] value = null;
      long version = 0;
      boolean isDeleted = false;
      long expiresAtMillis = StoredValue.NEVER;
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        switch (name) {
          case "key" -> key = parser.getText().getBytes(StandardCharsets.UTF_8);
          case "key64" -> key = Base64.getUrlDecoder().decode(parser.getText());
          case "value" -> value = parser.getText().getBytes(StandardCharsets.UTF_8);
          case "value64" -> value = Base64.getUrlDecoder().decode(parser.getText());
          case "etag" -> version = Long.parseLong(parser.getText().replace("\"", ""));
          case "expiresAtMillis" -> expiresAtMillis = parser.getLongValue();
          case "deleted" -> isDeleted = parser.getBooleanValue();
          default -> parser.skipChildren();
        }
      }
      if (key != null && isDeleted) {
        return version == 0 ? BackupRow.deletion(key) : BackupRow.deletion(key, version);
      }
      if (key == null || value == null || version == 0) {
        throw new IOException("line " + (rowCount + 1) + " is no row");
      }
      return new BackupRow(key, value, version, expiresAtMillis);
    }

    @Override
    public void close() throws IOException {
      in.close(); // the parser has nothing but buffers
    }
  }
}
