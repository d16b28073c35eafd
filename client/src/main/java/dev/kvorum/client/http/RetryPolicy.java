package dev.kvorum.client.http;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides whether a request is sent again, when, and where. {@link RetryPolicies} has one for each
 * kind of request.
 */
@FunctionalInterface
public interface RetryPolicy {

  Decision after(FailedAttempt attempt);

  /**
   * @param endpoints for the next attempt, or for the next request if this one ends
   * @param pause before the next attempt; empty to give up
   */
  record Decision(Endpoints endpoints, Optional<Duration> pause) {

    public static Decision retry(Endpoints endpoints, Duration pause) {
      return new Decision(endpoints, Optional.of(pause));
    }

    public static Decision giveUp(Endpoints endpoints) {
      return new Decision(endpoints, Optional.empty());
    }
  }

  /**
   * @param listener gets each attempt that will be repeated, before the pause. An exception of it
   *     ends the request.
   */
  default RetryPolicy reporting(Consumer<FailedAttempt> listener) {
    return attempt -> {
      Decision decision = after(attempt);
      if (decision.pause().isPresent()) {
        listener.accept(attempt);
      }
      return decision;
    };
  }
}
