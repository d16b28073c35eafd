package dev.kvorum.client.http;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** A response whose body is still to be read, by the thread that sent the request. */
public final class Response {
  /** A body that announces up to this length is read into one array, without a copy. */
  private static final int TRUSTED_LENGTH_MAX = 4 << 20;

  /** The cause of a longer wait may be gone earlier, as when an operator lifts a limit. */
  private static final long RETRY_AFTER_SECONDS_MAX = 60;

  private final HttpConnection connection;
  private final Endpoint endpoint;
  private final Request request;
  private final ResponseHead head;
  private final ResponseBody responseBody;
  private final BufferedInputStream body;

  Response(
      HttpConnection connection, Request request, ResponseHead head, ResponseBody responseBody) {
    this.connection = connection;
    this.endpoint = connection.endpoint();
    this.request = request;
    this.head = head;
    this.responseBody = responseBody;
    this.body = new BufferedInputStream(responseBody);
  }

  /** Empty only for a node's success. Call it before the body is read. */
  public Optional<ProblemDetail> problem() throws NoResponseException {
    return AnswerJudge.judge(request, this);
  }

  /** The failure that a response with this problem is. */
  public Failure.Answered failure(ProblemDetail problem) throws NoResponseException {
    return new Failure.Answered(
        endpoint,
        problem,
        version(),
        header("Kvorum-Ttl-Ms").filter(text -> text.matches("[0-9]{1,18}")),
        retryAfter(),
        start(AnswerJudge.PROBLEM_BYTES_MAX));
  }

  private Optional<Duration> retryAfter() {
    return header("Retry-After")
        .filter(seconds -> seconds.matches("[1-9][0-9]{0,8}"))
        .map(text -> Duration.ofSeconds(Math.min(Long.parseLong(text), RETRY_AFTER_SECONDS_MAX)));
  }

  /** The version of the key, from the ETag. */
  public Optional<String> version() {
    return head.version();
  }

  public int status() {
    return head.status();
  }

  public Optional<String> header(String name) {
    return head.header(name);
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  public HttpConnection connection() {
    return connection;
  }

  public InputStream body() {
    return body;
  }

  /** The whole body. */
  public byte[] bytes() throws NoResponseException {
    try {
      long announced = responseBody.announcedBytes();
      if (announced == 0 || announced > TRUSTED_LENGTH_MAX) {
        return body.readAllBytes();
      }
      byte[] all = new byte[(int) announced];
      int count = body.readNBytes(all, 0, all.length);
      return count == all.length ? all : Arrays.copyOf(all, count);
    } catch (IOException cutOff) {
      throw new NoResponseException(endpoint, cutOff);
    }
  }

  ResponseHead head() {
    return head;
  }

  /** Returns the first bytes of the body without consuming them. */
  byte[] start(int bytesMax) throws NoResponseException {
    try {
      body.mark(bytesMax);
      byte[] start = body.readNBytes(bytesMax);
      body.reset();
      return start;
    } catch (IOException cutOff) {
      throw new NoResponseException(endpoint, cutOff);
    }
  }

  /** Whether its connection can carry another request; only true after the body was read. */
  boolean leavesConnectionUsable() {
    return responseBody.leavesConnectionUsable()
        && !header("Connection").filter("close"::equalsIgnoreCase).isPresent();
  }
}
