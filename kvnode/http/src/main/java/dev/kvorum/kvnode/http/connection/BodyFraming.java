package dev.kvorum.kvnode.http.connection;

import io.helidon.http.DirectHandler.EventType;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.RequestException;
import io.helidon.http.Status;
import java.util.List;
import java.util.Locale;

/** How the length of a request's body is determined (RFC 9112 §6.3). */
sealed interface BodyFraming {

  /**
   * @param bytes 0 where there is no body
   */
  record Length(long bytes) implements BodyFraming {}

  record Chunks() implements BodyFraming {}

  /** Refuses headers from which a proxy and this node could read different body lengths. */
  static BodyFraming of(Headers headers, boolean http10) {
    if (!headers.contains(HeaderNames.TRANSFER_ENCODING)) {
      return new Length(length(headers));
    }
    if (http10) {
      throw malformed("HTTP/1.0 has no Transfer-Encoding.");
    }
    if (headers.contains(HeaderNames.CONTENT_LENGTH)) {
      throw malformed("Transfer-Encoding and Content-Length can't be combined.");
    }
    Header codings = headers.get(HeaderNames.TRANSFER_ENCODING);
    if (codings.valueCount() > 1 || !codings.get().strip().equalsIgnoreCase("chunked")) {
      throw unknown(codings.values());
    }
    return new Chunks();
  }

  private static long length(Headers headers) {
    try {
      return headers.contentLength().orElse(0);
    } catch (IllegalArgumentException e) {
      throw malformed("Content-Length must be one number.");
    }
  }

  /** 501 if only the codings before the final {@code chunked} are unknown, else 400. */
  private static RequestException unknown(String codings) {
    List<String> each =
        List.of(codings.toLowerCase(Locale.ROOT).split(",", -1)).stream()
            .map(String::strip)
            .toList();
    boolean readable =
        each.indexOf("chunked") == each.size() - 1 && each.stream().noneMatch(String::isEmpty);
    return refusal(
        readable ? Status.NOT_IMPLEMENTED_501 : Status.BAD_REQUEST_400,
        "The only supported Transfer-Encoding is chunked, given once.");
  }

  /** Closes the connection after the response, as the start of the next request is unknown. */
  static RequestException malformed(String detail) {
    return refusal(Status.BAD_REQUEST_400, detail);
  }

  /** As {@link #malformed}, with another status. */
  static RequestException refusal(Status status, String detail) {
    return RequestException.builder()
        .type(EventType.BAD_REQUEST)
        .status(status)
        .header(HeaderValues.CONNECTION_CLOSE)
        .setKeepAlive(false)
        .message(detail)
        .build();
  }
}
