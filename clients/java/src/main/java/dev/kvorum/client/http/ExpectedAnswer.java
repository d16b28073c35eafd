package dev.kvorum.client.http;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The success that nodes send to a kind of request. It relies only on what proxies keep: they
 * change the case of headers, the framing, the charset and the form of an ETag.
 */
public record ExpectedAnswer(Kind kind, List<String> members) {
  public static final ExpectedAnswer VALUE = of(Kind.VALUE);
  public static final ExpectedAnswer KEY_WRITTEN = of(Kind.KEY_WRITTEN);
  public static final ExpectedAnswer BYTES = of(Kind.BYTES);
  public static final ExpectedAnswer NO_CONTENT = of(Kind.NO_CONTENT);

  private static final String BINARY = "application/octet-stream";
  private static final String NDJSON = "application/x-ndjson";
  private static final int NUMBER_BYTES_MAX = 20;
  private static final int DOCUMENT_BYTES_MAX = 64 << 20;

  enum Kind {
    VALUE,
    /** A value, or the answer that it has not changed. */
    CHANGED_VALUE,
    /**
     * The head of a value, or of a final refusal. Without a body, the sender of a refusal is
     * unknown.
     */
    HEAD,
    KEY_WRITTEN,
    KEY_DELETED,
    /** The new number, after an add. */
    NUMBER,
    JSON_LINES,
    /** A result for each line of an atomic batch, also if one of them has failed. */
    ATOMIC_RESULTS,
    EVENTS,
    BYTES,
    NO_CONTENT,
    DOCUMENT
  }

  /** A JSON object that has at least one of these members. */
  public static ExpectedAnswer document(List<String> members) {
    return new ExpectedAnswer(Kind.DOCUMENT, members);
  }

  private static ExpectedAnswer of(Kind kind) {
    return new ExpectedAnswer(kind, List.of());
  }

  static ExpectedAnswer to(Request request) {
    if (request.expected().isPresent()) {
      return request.expected().get();
    }
    if (request.target().startsWith("/watch/")) {
      return of(Kind.EVENTS);
    }
    if (!KeyTarget.hasKey(request.target())) {
      if (request.method().equals("DELETE")) {
        return document(List.of("deleted"));
      }
      return of(hasParameter(request, "atomic=true") ? Kind.ATOMIC_RESULTS : Kind.JSON_LINES);
    }
    return switch (request.method()) {
      case "GET" -> request.headers().containsKey("If-None-Match") ? of(Kind.CHANGED_VALUE) : VALUE;
      case "HEAD" -> of(Kind.HEAD);
      case "DELETE" -> of(Kind.KEY_DELETED);
      default -> hasParameter(request, "add=") ? of(Kind.NUMBER) : KEY_WRITTEN;
    };
  }

  private static boolean hasParameter(Request request, String start) {
    String target = request.target();
    return target.contains("?".concat(start)) || target.contains("&".concat(start));
  }

  /** How much of a body {@link #matches} needs: nothing of a stream, which may pause. */
  int bodyBytesNeeded() {
    if (kind == Kind.KEY_WRITTEN) {
      return 1;
    }
    if (kind == Kind.NUMBER) {
      return NUMBER_BYTES_MAX + 1;
    }
    return members.isEmpty() ? 0 : DOCUMENT_BYTES_MAX;
  }

  boolean matches(ResponseHead head, byte[] body) {
    int status = head.status();
    if (status != 204 && kind != Kind.KEY_WRITTEN && head.contentEncoding().isPresent()) {
      return false;
    }
    return switch (kind) {
      case VALUE -> status == 200 && isAboutKey(head) && hasTypeOfValue(head);
      case CHANGED_VALUE -> status == 304 ? isAboutKey(head) : VALUE.matches(head, body);
      case HEAD ->
          (status / 100 == 4 && status != 429) || of(Kind.CHANGED_VALUE).matches(head, body);
      // Not by its type: Apache httpd guesses one from a key such as index.html.
      case KEY_WRITTEN -> (status == 200 || status == 201) && body.length == 0 && isAboutKey(head);
      case KEY_DELETED -> status == 204 && isAboutKey(head);
      case NUMBER -> (status == 200 || status == 201) && isNumber(body) && isAboutKey(head);
      case JSON_LINES -> status == 200 && head.hasType(NDJSON);
      case ATOMIC_RESULTS -> (status == 200 || status == 412) && head.hasType(NDJSON);
      case EVENTS -> status == 200 && head.hasType("text/event-stream");
      case BYTES -> status == 200 && head.hasType(BINARY);
      case NO_CONTENT -> status == 204;
      case DOCUMENT ->
          status / 100 == 2 && members.stream().anyMatch(JsonTexts.orNone(body)::containsKey);
    };
  }

  private static boolean isNumber(byte[] body) {
    try {
      Long.parseLong(new String(body, StandardCharsets.ISO_8859_1));
      return true;
    } catch (NumberFormatException other) {
      return false;
    }
  }

  /** Some proxies remove ETags. Then the node's {@code Cache-Control} must be there, unchanged. */
  private static boolean isAboutKey(ResponseHead head) {
    return head.version().isPresent()
        || (head.header("ETag").isEmpty()
            && head.header("Cache-Control").filter("no-cache"::equals).isPresent());
  }

  /** A proxy may give values another type, but web pages can have numbers as ETags, too. */
  private static boolean hasTypeOfValue(ResponseHead head) {
    return head.hasType(BINARY) || (head.version().isPresent() && !head.hasType("text/html"));
  }
}
