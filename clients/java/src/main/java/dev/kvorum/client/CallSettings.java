package dev.kvorum.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The settings of a client that its transport doesn't need.
 *
 * @param executor completes the futures of asynchronous calls
 * @param loader that of the thread that has built the client
 */
record CallSettings(
    Duration timeout,
    Optional<CallListener> listener,
    Optional<Executor> executor,
    Optional<Supplier<Map<String, String>>> headers,
    ContextLoader loader,
    Consumer<String> warnings) {
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

  static Duration checkTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("a timeout is above 0 and at most 60 s, not " + timeout);
    }
    return timeout;
  }

  /** For a call that this thread begins now. */
  Map<String, String> callHeaders() {
    return headers.isPresent() ? ApplicationHeaders.check(headers.get().get()) : Map.of();
  }

  /** For the callbacks of a call that this thread begins now. */
  ContextLoader callerLoader() {
    return ContextLoader.current().or(loader);
  }
}
