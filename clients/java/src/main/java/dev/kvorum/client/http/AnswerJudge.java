package dev.kvorum.client.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * Judges the answers to all requests. A status alone proves nothing, as a proxy or a login page may
 * have sent it: a success must be the {@link ExpectedAnswer}, and a node's error is a problem
 * document with one of Kvorum's types.
 */
public final class AnswerJudge {

  public static final String TYPE_PREFIX = "urn:kvorum:problem:";
  static final int PROBLEM_BYTES_MAX = 64 << 10;
  private static final int SHOWN_CHARS_MAX = 300;

  private AnswerJudge() {}

  /** Returns nothing for a node's success. The whole body can still be read afterwards. */
  static Optional<ProblemDetail> judge(Request request, Response response)
      throws NoResponseException {
    ExpectedAnswer expected = ExpectedAnswer.to(request);
    if (expected.matches(response.head(), response.start(expected.bodyBytesNeeded()))) {
      return Optional.empty();
    }
    return Optional.of(problem(response.head(), response.start(PROBLEM_BYTES_MAX)));
  }

  /**
   * For callers that read from sockets themselves.
   *
   * @param body or its start
   */
  public static Optional<ProblemDetail> judge(
      ExpectedAnswer expected, ResponseHead head, byte[] body) {
    return expected.matches(head, body) ? Optional.empty() : Optional.of(problem(head, body));
  }

  /** The outcome of a write by a status that a node has sent, as in a line of a batch. */
  public static WriteOutcome outcomeOf(int status) {
    return switch (status) {
      case 429, 503, 507 -> WriteOutcome.REFUSED;
      case 501 -> WriteOutcome.REJECTED;
      default ->
          switch (status / 100) {
            case 2 -> WriteOutcome.WRITTEN;
            case 3, 4 -> WriteOutcome.REJECTED;
            default -> WriteOutcome.UNKNOWN;
          };
    };
  }

  private static ProblemDetail problem(ResponseHead head, byte[] body) {
    int status = head.status();
    Map<String, String> document = JsonTexts.orNone(body);
    String type = document.getOrDefault("type", "");
    String title = document.getOrDefault("title", "");
    if (status < 400 || !type.startsWith(TYPE_PREFIX) || title.isEmpty()) {
      return foreign(
          head,
          head.contentEncoding().isPresent()
              ? ""
              : shortened(new String(body, StandardCharsets.UTF_8)));
    }
    return new ProblemDetail(
        status,
        type.substring(TYPE_PREFIX.length()),
        Character.toLowerCase(title.charAt(0)) + title.substring(1) + " (" + status + ")",
        document.getOrDefault("detail", ""),
        outcomeOf(status));
  }

  private static ProblemDetail foreign(ResponseHead head, String text) {
    int status = head.status();
    String summary = "the answer has status " + status;
    if (status >= 500) {
      // A proxy that has lost its node may have sent it the request before.
      return new ProblemDetail(status, "", summary, text, WriteOutcome.UNKNOWN);
    }
    Optional<String> location = head.header("Location");
    if (status / 100 == 3 && location.isPresent()) {
      // The query of a login page is long, and may hold a secret.
      return new ProblemDetail(
          status,
          "",
          summary + " and redirects to " + shortened(location.get().split("\\?", 2)[0]),
          "Nodes send no redirects, and none is followed. If the cluster is there, use that"
              + " scheme, host and port as the endpoint.",
          WriteOutcome.REJECTED);
    }
    return new ProblemDetail(
        status,
        "",
        summary + " and is not that of a Kvorum node",
        advice(head, text),
        // A proxy may have rewritten a node's success.
        status < 300 ? WriteOutcome.UNKNOWN : outcomeOf(status));
  }

  private static String advice(ResponseHead head, String text) {
    Optional<String> coding = head.contentEncoding();
    if (coding.isPresent()) {
      return "It has Content-Encoding: "
          + shortened(coding.get())
          + ". A proxy must not compress the answer to a request with Accept-Encoding: identity.";
    }
    return "Check the address. A proxy must forward requests without a login page, and keep the ETag,"
        + " Content-Type and body of answers."
        + (text.isEmpty() ? "" : "\nThe answer begins: " + text);
  }

  private static String shortened(String text) {
    String line = text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
    return line.substring(0, Math.min(SHOWN_CHARS_MAX, line.length()));
  }
}
