package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import dev.kvorum.kvnode.http.common.Etag;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.text.JsonLines;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Writes the answer to a scan as lines of JSON (NDJSON), or as {@code {"rows":[…],"cursor":"…"}}
 * with the same objects.
 *
 * <pre>{@code
 * {"key":"a","value":"1","etag":"\"7\""}
 * {"key64":"_w","value64":"AAE","etag":"\"8\"","ttlMs":27450}
 * {"key":"b","bytes":1,"etag":"\"9\""}
 * {"folder":"users/"}
 * {"folder":"users/","count":5,"bytes":700}
 * {"count":7,"bytes":900}
 * {"cursor":"AQAAAWIAALtG8gs"}
 * }</pre>
 */
final class ScanLines {

  private static final SerializedString ETAG = new SerializedString("etag");

  private final JsonLines lines = new JsonLines();
  private final LineFormat format;
  private final Projection projection;
  private final OutputStream out;
  private boolean hasRows;

  ScanLines(LineFormat format, Projection projection, OutputStream out) {
    this.format = format;
    this.projection = projection;
    this.out = out;
  }

  void begin() throws IOException {
    if (format == LineFormat.JSON) {
      write("{\"rows\":[");
    }
  }

  /** Never holds the complete text, which may be six times as long as the values. */
  void rows(List<ScanResult.Row> rows, OutputStream to) throws IOException {
    try (JsonGenerator json = lines.open(to)) {
      for (ScanResult.Row row : rows) {
        beginRow(json);
        Optional<byte[]> folder = projection.folderOf(row.key());
        if (folder.isPresent()) {
          lines.member(json, "folder", folder.get());
        } else {
          key(json, row);
        }
        endRow(json);
      }
    }
  }

  private void key(JsonGenerator json, ScanResult.Row row) throws IOException {
    lines.member(json, "key", row.key());
    switch (projection.content()) {
      case VALUES -> lines.member(json, "value", row.value());
      case SIZES -> json.writeNumberField("bytes", row.valueBytes());
    }
    byte[] etag = Etag.text(row.version()).getBytes(StandardCharsets.US_ASCII);
    json.writeFieldName(ETAG);
    json.writeUTF8String(etag, 0, etag.length);
    if (row.ttlMillis().isPresent()) {
      json.writeNumberField("ttlMs", row.ttlMillis().getAsLong());
    }
  }

  /**
   * @param folder empty for the sum of all keys
   */
  void count(Optional<byte[]> folder, RangeCount.Sum sum) throws IOException {
    try (JsonGenerator json = lines.open(out)) {
      beginRow(json);
      if (folder.isPresent()) {
        lines.member(json, "folder", folder.get());
      }
      json.writeNumberField("count", sum.keys());
      json.writeNumberField("bytes", sum.valueBytes());
      endRow(json);
    }
  }

  /**
   * @param cursor empty at the end of the range
   */
  void end(Optional<String> cursor) throws IOException {
    Optional<String> member = cursor.map(text -> "\"cursor\":\"" + text + "\"");
    if (format == LineFormat.JSON) {
      write("]" + member.map(text -> "," + text).orElse("") + "}\n");
    } else if (member.isPresent()) {
      write("{" + member.get() + "}\n");
    }
  }

  private void beginRow(JsonGenerator json) throws IOException {
    if (format == LineFormat.JSON && hasRows) {
      json.writeRaw(',');
    }
    hasRows = true;
    json.writeStartObject();
  }

  private void endRow(JsonGenerator json) throws IOException {
    json.writeEndObject();
    if (format == LineFormat.NDJSON) {
      json.writeRaw('\n');
    }
  }

  private void write(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
  }
}
