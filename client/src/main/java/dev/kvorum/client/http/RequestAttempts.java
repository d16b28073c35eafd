package dev.kvorum.client.http;

import java.time.Duration;
import java.util.Optional;

/**
 * The attempts of one request, without clock or socket. After an attempt with an unknown outcome
 * only a node's result ends the doubt. Otherwise:
 *
 * <ol>
 *   <li>a node applies a write, and its answer is lost;
 *   <li>the next node refuses the repeat;
 *   <li>the caller reports that nothing was written.
 * </ol>
 */
final class RequestAttempts {

  private final RetryPolicy policy;
  private Optional<FailedAttempt> last = Optional.empty();
  private boolean isInDoubt;

  RequestAttempts(RetryPolicy policy) {
    this.policy = policy;
  }

  /** The arguments are those of a {@link FailedAttempt}. */
  RetryPolicy.Decision after(
      Failure failure, Endpoints endpoints, Duration begunAfter, Duration endedAfter) {
    int number = last.isPresent() ? last.get().number() + 1 : 1;
    FailedAttempt attempt = new FailedAttempt(failure, endpoints, number, begunAfter, endedAfter);
    last = Optional.of(attempt);
    isInDoubt =
        failure.isOutcomeUnknown() || (isInDoubt && !attempt.hasProblem(ProblemDetail::isResult));
    return policy.after(attempt);
  }

  /** For when the policy has given up. */
  RequestFailedException failed() {
    return new RequestFailedException(last.orElseThrow(), isInDoubt);
  }
}
