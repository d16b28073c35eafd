package dev.kvorum.client.http;

/**
 * An answer that is no success, as {@link AnswerJudge} reads it: a node's problem document (RFC
 * 9457), or anything from another server.
 *
 * @param type the last part of a node's problem type, as {@code key-not-found}; empty if the answer
 *     is not a node's
 * @param summary what was wrong, without a period, so that more can follow
 * @param detail what was wrong with this request, and what to do
 * @param outcome of the request, if it was a write
 */
public record ProblemDetail(
    int status, String type, String summary, String detail, WriteOutcome outcome) {

  public boolean isFromNode() {
    return !type.isEmpty();
  }

  /** Whether a node reports this type of problem. The status alone could be any server's. */
  public boolean is(String problemType) {
    return type.equals(problemType);
  }

  public boolean isMissingKey() {
    return is("key-not-found");
  }

  public boolean isFailedCondition() {
    return is("precondition-failed");
  }

  /** Whether a node has carried out the request, and this is what it has found. */
  public static boolean isResult(String problemType) {
    return switch (problemType) {
      case "key-not-found", "precondition-failed", "not-a-number", "out-of-range" -> true;
      default -> false;
    };
  }

  /** Whether the client lacks a credential or a right, or asks a port that doesn't serve it. */
  public boolean isOfAccess() {
    return type.matches("unauthenticated|forbidden|tls-required|path-not-found");
  }

  /** Whether a node has found the request malformed or too large. */
  public boolean isOfBadRequest() {
    return isFromNode() && (status == 400 || status == 413 || status == 414);
  }

  public boolean isOutcomeUnknown() {
    return outcome == WriteOutcome.UNKNOWN;
  }

  /** Whether the same request may succeed later. */
  public boolean isTransient() {
    return !AnswerJudge.outcomeOf(status).isFinal();
  }

  /** Whether a restart or an election can cause it, also behind a proxy. */
  public boolean isOutage() {
    return status == 502 || status == 503 || status == 504;
  }
}
