package dev.kvorum.client.call;

import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call has ended without a node's result. */
public final class CallFailedException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Optional<Failure> failure;
  private final boolean isOutcomeUnknown;

  /** For a call that has made no attempt. */
  public CallFailedException(String message) {
    super(message);
    failure = Optional.empty();
    isOutcomeUnknown = false;
  }

  /**
   * @param step {@code NOT_DONE} or {@code UNKNOWN}
   */
  public CallFailedException(Failure last, RetryRules.Step step) {
    super(last.reason(), causeOf(last));
    failure = Optional.of(last);
    isOutcomeUnknown = step == RetryRules.Step.UNKNOWN;
  }

  private static @Nullable IOException causeOf(Failure failure) {
    if (failure instanceof Failure.Lost lost) {
      return lost.cause();
    }
    return failure instanceof Failure.Unreachable nobody ? nobody.cause() : null;
  }

  /** That of the last attempt; empty if there was none. */
  public Optional<Failure> failure() {
    return failure;
  }

  /** Whether any attempt may have been carried out. */
  public boolean isOutcomeUnknown() {
    return isOutcomeUnknown;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  /** The answer to the last attempt; empty if none came. */
  public Optional<ProblemDetail> problem() {
    return failure.flatMap(Failure::problem);
  }

  /** Whether a node has answered the last attempt with this type of problem. */
  public boolean is(String problemType) {
    return problem().filter(problem -> problem.is(problemType)).isPresent();
  }
}
