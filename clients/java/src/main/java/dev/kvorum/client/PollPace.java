package dev.kvorum.client;

import dev.kvorum.client.call.Backoff;
import dev.kvorum.client.http.Failure;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses the pauses between the polls of a lock's waiter. Waiters share a rate limit with the
 * holder, who loses the lock if they use it up. So each 429 doubles a waiter's pauses, and they
 * shrink only slowly afterwards. Not thread-safe.
 */
final class PollPace {
  private static final int TOO_MANY_REQUESTS = 429;
  private static final long SLOWDOWN_NANOS_MIN = Duration.ofSeconds(1).toNanos();
  private static final long SLOWDOWN_NANOS_MAX = Duration.ofSeconds(16).toNanos();

  private final Backoff backoff = Backoff.endless();
  private long slowdownNanos;
  private long retryAfterNanos;

  /** Whether a node or a proxy has refused a request for a rate limit. */
  static boolean isThrottled(Failure failure) {
    return failure.problem().filter(problem -> problem.status() == TOO_MANY_REQUESTS).isPresent();
  }

  /** A node has carried out a request of the waiter. */
  void served() {
    retryAfterNanos = 0;
    slowdownNanos -= slowdownNanos / 8;
  }

  void failed(Failure failure) {
    retryAfterNanos = failure.retryAfter().orElse(Duration.ZERO).toNanos();
    if (isThrottled(failure)) {
      slowdownNanos = Math.min(Math.max(2 * slowdownNanos, SLOWDOWN_NANOS_MIN), SLOWDOWN_NANOS_MAX);
    }
  }

  /** Whether the last {@code Retry-After} allows another poll within this time. */
  boolean allowsPollWithin(long nanos) {
    return retryAfterNanos < nanos;
  }

  /**
   * @param leftNanos of the wait for the lock. The slowdown doesn't prolong that wait.
   */
  long nextPauseNanos(long leftNanos) {
    long slowed = ThreadLocalRandom.current().nextLong(slowdownNanos / 2, slowdownNanos + 1);
    long least = Math.max(retryAfterNanos, backoff.nextPauseNanos());
    return Math.max(least, Math.min(least + slowed, leftNanos));
  }
}
