package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.http.auth.CrossSiteFilter;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.metrics.Metrics;
import io.helidon.http.DirectHandler;
import io.helidon.http.DirectHandler.EventType;
import io.helidon.http.DirectHandler.TransportRequest;
import io.helidon.http.DirectHandler.TransportResponse;
import io.helidon.http.ServerResponseHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.http.DirectHandlers;

/**
 * Turns requests that Helidon refuses before a service sees them into problem responses, and closes
 * the connection.
 */
final class MalformedRequests implements DirectHandler {

  private final CrossSiteFilter guard;
  private final HttpLimits limits;
  private final Metrics metrics;

  MalformedRequests(CrossSiteFilter guard, HttpLimits limits, Metrics metrics) {
    this.guard = guard;
    this.limits = limits;
    this.metrics = metrics;
  }

  DirectHandlers forAllEvents() {
    var all = DirectHandlers.builder();
    for (EventType type : EventType.values()) {
      all.addHandler(type, this);
    }
    return all.build();
  }

  @Override
  public TransportResponse handle(
      TransportRequest request,
      EventType type,
      Status status,
      ServerResponseHeaders headers,
      String message) {
    metrics.malformedRequest();
    Problem problem = problem(request, status, message == null ? "" : message);
    guard.responseHeaders(request.headers()).forEach(headers::set);
    return TransportResponse.builder()
        .status(problem.type().status())
        .headers(headers)
        .header(Problems.CONTENT_TYPE)
        .header(CacheControl.NO_CACHE)
        .keepAlive(false)
        .entity(Problems.body(problem))
        .build();
  }

  private Problem problem(TransportRequest request, Status status, String message) {
    return switch (status.code()) {
      case 413 -> Problem.of(ProblemType.BODY_TOO_LARGE, bodyLimit(request));
      case 414 ->
          Problem.of(
              ProblemType.REQUEST_LINE_TOO_LONG,
              "The request line may have " + HttpLimits.REQUEST_LINE_BYTES_MAX + " bytes.");
      case 500 -> failure();
      case 501 -> Problem.of(ProblemType.NOT_AVAILABLE, message);
      default -> Problem.of(ProblemType.MALFORMED_REQUEST, detail(message));
    };
  }

  /** The method is unknown where chunks are too large. */
  private String bodyLimit(TransportRequest request) {
    return switch (request.method()) {
      case "POST" -> "The body may have at most %d bytes.".formatted(HttpLimits.BATCH_BYTES_MAX);
      case "" ->
          "A value may have at most %d bytes, and a batch %d."
              .formatted(limits.valueBytesMax(), HttpLimits.BATCH_BYTES_MAX);
      default -> "The body may have at most %d bytes.".formatted(limits.valueBytesMax());
    };
  }

  /**
   * Helidon reports a malformed method as an internal error. As long as no request has begun, the
   * request line is at fault and not the node.
   */
  private static Problem failure() {
    return TrackedConnection.current().idle()
        ? Problem.of(
            ProblemType.MALFORMED_REQUEST, "The method in the request line is not a token.")
        : Problem.of(ProblemType.INTERNAL_ERROR, "This is a fault of the node. Its log says more.");
  }

  /** Replaces Helidon's messages that don't help a client. */
  private static String detail(String message) {
    if (message.contains("Header size exceeded")) {
      return "The headers may have " + HttpLimits.HEADER_BYTES_MAX + " bytes together.";
    }
    if (message.contains("content encoding")) {
      return "A body is stored as it comes: send it without Content-Encoding.";
    }
    return message.isEmpty() || message.contains("server log")
        ? "The request line, a header or the body's framing is not well-formed: a blank in a path"
            + " is %20, and the version HTTP/1.1 or HTTP/1.0."
        : message;
  }
}
