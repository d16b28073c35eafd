package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.TimeToLive;
import dev.kvorum.kvnode.text.JsonLines;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes the answers to the lines of a batch. Each says what the response to a single request
 * would.
 *
 * <pre>{@code
 * {"status":201,"etag":"\"8\""}
 * {"status":200,"etag":"\"7\"","value":"Ada"}
 * {"status":412,"etag":"\"9\"","type":"urn:kvorum:problem:precondition-failed","detail":"…"}
 * {"status":504,"outcome":"unknown"}
 * {"lines":4,"failed":2}
 * }</pre>
 *
 * <p>With {@code format=json} they are one object: {@code {"lines":[…],"failed":2}}.
 */
final class BatchResponses {

  private static final int FAILED_FROM = 400;

  private final OutputStream out;
  private final LineFormat format;
  private final JsonLines lines = new JsonLines();
  private final JsonGenerator json;
  private int written;
  private int failed;

  BatchResponses(OutputStream out, LineFormat format) throws IOException {
    this.out = out;
    this.format = format;
    json = lines.open(out);
    if (format == LineFormat.JSON) {
      json.writeStartObject();
      json.writeArrayFieldStart("lines");
    }
  }

  void write(HttpResponse.Whole response) throws IOException {
    Status status = response.status();
    json.writeStartObject();
    json.writeNumberField("status", status.code());
    for (Header header : response.headers()) {
      if (header == OutcomeResponses.OUTCOME_UNKNOWN) {
        json.writeStringField("outcome", "unknown");
      } else if (header.headerName().equals(HeaderNames.ETAG)) {
        json.writeStringField("etag", header.get());
      } else if (header.headerName().equals(TimeToLive.HEADER)) {
        json.writeNumberField("ttlMs", Long.parseLong(header.get()));
      } else if (header == HeaderValues.CONTENT_TYPE_OCTET_STREAM
          || header == OutcomeResponses.TEXT) {
        lines.member(json, "value", response.body());
      }
    }
    if (status.code() >= FAILED_FROM) {
      failed++;
      if (status != Status.GATEWAY_TIMEOUT_504) {
        problem(response.body());
      }
    }
    json.writeEndObject();
    if (format == LineFormat.NDJSON) {
      json.writeRaw('\n');
    }
    written++;
  }

  private void problem(byte[] body) throws IOException {
    JsonNode problem = Json.parse(body);
    json.writeStringField("type", problem.path("type").asText());
    json.writeStringField("detail", problem.path("detail").asText());
    if (problem.has("limit")) {
      json.writeStringField("limit", problem.path("limit").asText());
    }
  }

  /** Sends what has been written so far. */
  void flush() throws IOException {
    json.flush();
    out.flush();
  }

  /** Writes the end, which says that the answer is complete. */
  void end() throws IOException {
    switch (format) {
      case NDJSON -> {
        json.writeStartObject();
        json.writeNumberField("lines", written);
      }
      case JSON -> json.writeEndArray();
    }
    json.writeNumberField("failed", failed);
    json.writeEndObject();
    json.writeRaw('\n');
    json.close();
  }
}
