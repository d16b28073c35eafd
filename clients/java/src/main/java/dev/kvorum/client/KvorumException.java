package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.http.Failure;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call has failed, after the client has repeated it as far as that is safe and of use. Its class
 * says whether anything may have been changed.
 */
public abstract sealed class KvorumException extends RuntimeException
    permits NotDoneException, OutcomeUnknownException {
  private static final long serialVersionUID = 1;

  /** That of the last attempt. */
  private final @Nullable Problem problem;

  /** That of the last attempt. */
  private final @Nullable String endpoint;

  KvorumException(String context, CallFailedException cause) {
    super(context + ": " + describe(cause), cause);
    Failure failure = cause.failure().orElse(null);
    if (failure instanceof Failure.Answered answered) {
      problem = Problem.of(answered.detail());
      endpoint = answered.endpoint().toString();
    } else {
      problem = null;
      endpoint = failure instanceof Failure.Lost lost ? lost.endpoint().toString() : null;
    }
  }

  /** For a call that the client has refused as a node would. */
  KvorumException(String context, Problem problem) {
    super(context + ": " + problem.detail(), new CallFailedException(problem.detail()));
    this.problem = problem;
    endpoint = null;
  }

  private static String describe(CallFailedException cause) {
    return cause.failure().orElse(null) instanceof Failure.Answered answered
        ? (answered.endpoint() + ": " + cause.getMessage() + ". " + answered.detail().detail())
            .strip()
        : cause.getMessage();
  }

  final CallFailedException failedCall() {
    return (CallFailedException) Objects.requireNonNull(getCause());
  }

  /** Empty if there was no attempt. */
  final Optional<Failure> lastFailure() {
    return failedCall().failure();
  }

  /** Returns the answer to the last attempt; empty if it had none. */
  public Optional<Problem> problem() {
    return Optional.ofNullable(problem);
  }

  /**
   * Returns whether a node has answered the last attempt with this type of problem.
   *
   * @param problemType as {@code forbidden} or {@code quota-exceeded}
   */
  public boolean is(String problemType) {
    return problem != null && problem.type().equals(problemType);
  }

  /** Returns the URL to which the last attempt was sent; empty if it was not sent. */
  public Optional<String> endpoint() {
    return Optional.ofNullable(endpoint);
  }
}
