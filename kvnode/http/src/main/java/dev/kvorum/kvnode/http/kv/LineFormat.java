package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.QueryParameters;
import io.helidon.http.Header;

/**
 * The parameter {@code format} of scans and batches. Generated clients can't use NDJSON, and {@code
 * Accept} can't choose: clients that send {@code application/json} have always got NDJSON.
 */
enum LineFormat {
  /** One object in each line of text. */
  NDJSON,
  /** One object that has the lines in an array. */
  JSON;

  static LineFormat of(QueryParameters parameters) {
    return switch (parameters.text("format").orElse("ndjson")) {
      case "ndjson" -> NDJSON;
      case "json" -> JSON;
      case String text ->
          throw QueryParameters.bad(
              "format", "is ndjson or json, not '" + QueryParameters.quoted(text) + "'.");
    };
  }

  Header contentType() {
    return switch (this) {
      case NDJSON -> Json.LINES_CONTENT_TYPE;
      case JSON -> Json.CONTENT_TYPE;
    };
  }
}
