package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.kvnode.http.common.Etag;
import dev.kvorum.kvnode.shard.machine.ScanResult;
import dev.kvorum.kvnode.text.JsonLines;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes rows as lines of JSON (NDJSON).
 *
 * <pre>{@code
 * {"key":"a","value":"1","etag":"\"7\""}
 * {"key64":"_w","value64":"AAE","etag":"\"8\"","ttlMs":27450}
 * {"cursor":"AQAAAWIAALtG8gs"}
 * }</pre>
 */
final class ScanLines {

  private final JsonLines lines = new JsonLines();

  /** Never holds the complete text, which may be six times as long as the values. */
  void write(List<ScanResult.Row> rows, OutputStream out) throws IOException {
    try (JsonGenerator json = lines.open(out)) {
      for (ScanResult.Row row : rows) {
        json.writeStartObject();
        lines.member(json, "key", row.key());
        lines.member(json, "value", row.value());
        json.writeStringField("etag", Etag.text(row.version()));
        if (row.ttlMillis().isPresent()) {
          json.writeNumberField("ttlMs", row.ttlMillis().getAsLong());
        }
        json.writeEndObject();
        json.writeRaw('\n');
      }
    }
  }

  static byte[] ofCursor(String cursor) {
    return ("{\"cursor\":\"" + cursor + "\"}\n").getBytes(StandardCharsets.US_ASCII);
  }
}
