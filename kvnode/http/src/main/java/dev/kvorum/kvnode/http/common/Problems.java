package dev.kvorum.kvnode.http.common;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Renders problems as responses.
 *
 * <pre>{@code
 * curl -i http://127.0.0.1:8081/kv/default/nothing
 * HTTP/1.1 404 Not Found
 * Content-Type: application/problem+json
 *
 * {"type":"urn:kvorum:problem:key-not-found","title":"There is no such key","status":404,"detail":"…"}
 * }</pre>
 */
public final class Problems {

  public static final Header CONTENT_TYPE =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, "application/problem+json");

  /** Temporary problems: the client may retry the same request. */
  private static final Set<ProblemType> PASSING =
      EnumSet.of(
          ProblemType.BUSY,
          ProblemType.KEYSPACE_NOT_READY,
          ProblemType.KEYSPACE_READ_ONLY,
          ProblemType.NO_LEADER,
          ProblemType.IN_TRANSACTION,
          ProblemType.NO_QUORUM,
          ProblemType.IDEMPOTENCY_TABLE_FULL,
          ProblemType.NOT_READY);

  /** In seconds: about the time of an election, or until a full queue empties. */
  private static final Header RETRY_AFTER = HeaderValues.createCached(HeaderNames.RETRY_AFTER, "1");

  /** Never Basic: a browser would remember the token, and send it for pages of other sites. */
  private static final Header CHALLENGE =
      HeaderValues.createCached(HeaderNames.WWW_AUTHENTICATE, "Bearer");

  /** By limit. They are made once, because an overloaded node sends many of them. */
  private static final List<HttpResponse.Whole> BUSY =
      Stream.of(Limit.values()).map(Problem::busy).map(Problems::answer).toList();

  private Problems() {}

  public static HttpResponse.Whole answer(Problem problem) {
    var answer =
        new HttpResponse.Whole(
            problem.type().status(),
            List.of(CONTENT_TYPE, CacheControl.NO_CACHE),
            body(problem),
            Optional.of(problem));
    if (problem.type() == ProblemType.MALFORMED_REQUEST) {
      return answer.with(HeaderValues.CONNECTION_CLOSE); // the start of the next request is unknown
    }
    if (problem.type() == ProblemType.UNAUTHENTICATED) {
      return answer.with(CHALLENGE);
    }
    return PASSING.contains(problem.type()) ? answer.with(RETRY_AFTER) : answer;
  }

  public static HttpResponse.Whole answer(ProblemType type, String detail) {
    return answer(Problem.of(type, detail));
  }

  /** The response {@code 503 busy} for a limit. */
  public static HttpResponse.Whole busy(Limit limit) {
    return BUSY.get(limit.ordinal());
  }

  /** A complete response that ends its connection, as bytes. */
  public static byte[] lastResponse(Problem problem) {
    HttpResponse.Whole answer = answer(problem);
    var text = new StringBuilder("HTTP/1.1 " + answer.status() + "\r\n");
    answer.headers().forEach(header -> text.append(header.name() + ": " + header.get() + "\r\n"));
    text.append("Content-Length: " + answer.bytes() + "\r\nConnection: close\r\n\r\n");
    return (text + new String(answer.body(), StandardCharsets.UTF_8))
        .getBytes(StandardCharsets.UTF_8);
  }

  /** 405 with the allowed methods in {@code Allow}. */
  public static HttpResponse.Whole methodNotAllowed(String method, String allowed) {
    return answer(
            ProblemType.METHOD_NOT_ALLOWED,
            method + " is not allowed here; allowed are " + allowed + ".")
        .with(HeaderValues.create(HeaderNames.ALLOW, allowed));
  }

  public static byte[] body(Problem problem) {
    ObjectNode json = Json.object();
    json.put("type", problem.type().urn());
    json.put("title", problem.type().title());
    json.put("status", problem.type().status().code());
    json.put("detail", Token.redact(problem.detail()));
    problem.limitMember().ifPresent(limit -> json.put("limit", limit));
    problem.more().forEach(json::putPOJO);
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
