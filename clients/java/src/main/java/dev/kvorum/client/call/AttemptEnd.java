package dev.kvorum.client.call;

import dev.kvorum.client.http.ProblemDetail;

/** How an attempt has ended, as far as {@link RetryRules} tell endings apart. */
public enum AttemptEnd {
  /** A node has carried out the request: a success, a missing key, a failed condition or add. */
  RESULT,
  /** Nothing was done, and later or elsewhere it may be: no connection, a node's 503, any 429. */
  REFUSED,
  /** Nothing was done, and a repeat would end alike. */
  REJECTED,
  /** Rejected in a way that the parameter {@code writer} can cause. */
  WRITER_REJECTED,
  /** Refused because the shard has no room for the record of a writer or an idempotency key. */
  TABLE_FULL,
  /** It may have been carried out: a break, silence, or a 5xx that doesn't say otherwise. */
  LOST,
  /** It may have been carried out, and no repeat can tell: {@code superseded}, a foreign 2xx. */
  UNTRUSTED;

  /**
   * For the answer of a node, or a line of it.
   *
   * @param problemType as {@code key-not-found}; empty if there is none
   */
  public static AttemptEnd ofNode(int status, String problemType) {
    if (status / 100 == 2 || ProblemDetail.isResult(problemType)) {
      return RESULT;
    }
    return switch (problemType) {
      case "superseded" -> UNTRUSTED;
      case "bad-parameter", "needs-raft" -> WRITER_REJECTED;
      case "idempotency-table-full" -> TABLE_FULL;
      default ->
          switch (status) {
            case 503 -> REFUSED;
            case 501, 507 -> REJECTED;
            default -> ofForeign(status);
          };
    };
  }

  /** For an answer that is not a node's. A proxy may have sent the request on before its 503. */
  public static AttemptEnd ofForeign(int status) {
    return switch (status / 100) {
      case 2 -> UNTRUSTED;
      case 3, 4 -> status == 429 ? REFUSED : REJECTED;
      default -> LOST;
    };
  }

  static AttemptEnd of(ProblemDetail problem) {
    return problem.isFromNode()
        ? ofNode(problem.status(), problem.type())
        : ofForeign(problem.status());
  }
}
