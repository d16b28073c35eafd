package dev.kvorum.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The settings of a client that its transport doesn't need.
 *
 * @param executor completes the futures of asynchronous calls
 */
record CallSettings(
    Duration timeout, Optional<CallListener> listener, Optional<Executor> executor) {
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

  static Duration checkTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("a timeout is above 0 and at most 60 s, not " + timeout);
    }
    return timeout;
  }
}
