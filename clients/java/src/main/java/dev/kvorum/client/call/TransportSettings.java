package dev.kvorum.client.call;

import dev.kvorum.client.http.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a {@link Transport}.
 *
 * @param endpoints with their TLS, but without the token
 * @param connectionsMax also the number of calls that are under way at one time
 * @param attemptTime how long an attempt that may be repeated waits for its answer
 * @param failsWhenUnreachable whether a call ends as soon as no endpoint takes a connection
 */
public record TransportSettings(
    List<Endpoint> endpoints,
    Optional<Supplier<String>> token,
    int connectionsMax,
    Duration attemptTime,
    boolean failsWhenUnreachable) {
  /** The node gets 3 s of it, and the answer 1 s for its way. */
  public static final Duration ATTEMPT_TIME = Duration.ofSeconds(4);
}
