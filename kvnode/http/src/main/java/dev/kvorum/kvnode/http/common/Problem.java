package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.util.Map;
import java.util.Optional;

/**
 * The problem details of a response (RFC 9457).
 *
 * @param detail what was wrong and what to do, as a sentence
 * @param more extension members
 * @param limit the limit at which the node has refused the request
 */
public record Problem(
    ProblemType type, String detail, Map<String, Object> more, Optional<Limit> limit) {

  public Problem(ProblemType type, String detail, Map<String, Object> more) {
    this(type, detail, more, Optional.empty());
  }

  /** The problem {@code busy}, with the limit's cause and remedy. */
  public static Problem busy(Limit limit) {
    return refusal(ProblemType.BUSY, limit, limit.cause());
  }

  /**
   * @param cause the limit's own text, or one that says more exactly what has happened
   */
  public static Problem refusal(ProblemType type, Limit limit, String cause) {
    String detail =
        "Nothing was done (limit %s). %s %s".formatted(limit.label(), cause, limit.remedy());
    return new Problem(type, detail, Map.of(), Optional.of(limit));
  }

  public static Problem of(ProblemType type, String detail) {
    return new Problem(type, detail, Map.of());
  }

  /** The member {@code limit}, unless another node has refused without naming it. */
  public Optional<String> limitMember() {
    return limit.filter(reached -> reached != Limit.UNKNOWN).map(Limit::label);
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
