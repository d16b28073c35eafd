package dev.kvorum.kvnode.http.common;

import java.util.Map;

/**
 * The problem details of a response (RFC 9457).
 *
 * @param detail what was wrong and what to do, as a sentence
 * @param more extension members
 */
public record Problem(ProblemType type, String detail, Map<String, Object> more) {

  public static Problem of(ProblemType type, String detail) {
    return new Problem(type, detail, Map.of());
  }

  /** An exception that ends the handling of a request with this problem as the response. */
  public ProblemException asException() {
    return new ProblemException(this);
  }

  /** Carries a problem up to {@code HttpRequestHandler}; cheap, since it has no stack trace. */
  public static final class ProblemException extends RuntimeException {
    private final transient Problem problem;

    private ProblemException(Problem problem) {
      super(problem.detail(), null, false, false);
      this.problem = problem;
    }

    public Problem problem() {
      return problem;
    }
  }
}
