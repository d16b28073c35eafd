package dev.kvorum.client.http;

import java.time.Duration;
import java.util.function.Predicate;

/**
 * What a {@link RetryPolicy} knows of an attempt.
 *
 * @param endpoints in the order in which the attempt has tried to connect
 * @param number 1 for the first attempt of a request
 * @param begunAfter counted from the start of the first attempt
 * @param endedAfter counted from the start of the first attempt
 */
public record FailedAttempt(
    Failure failure, Endpoints endpoints, int number, Duration begunAfter, Duration endedAfter) {

  /** Whether an answer came, with such a problem. */
  public boolean hasProblem(Predicate<ProblemDetail> kind) {
    return failure.problem().filter(kind).isPresent();
  }

  /** The endpoints, with the one that got the request as the last. */
  public Endpoints othersFirst() {
    if (failure instanceof Failure.Answered answered) {
      return endpoints.startingAfter(answered.endpoint());
    }
    return failure instanceof Failure.Lost lost
        ? endpoints.startingAfter(lost.endpoint())
        : endpoints;
  }
}
