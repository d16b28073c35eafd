package dev.kvorum.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of {@link Keyspace#tryAddWithTtl(String, long, Duration, Option...)}.
 *
 * @param number the new number; empty if it would be out of range, and nothing was added
 * @param ttl how long the counter still lives; empty if there is none, as its first add was out of
 *     range
 */
public record AddResult(OptionalLong number, Optional<Duration> ttl) {
  /** Returns whether the result was within the bounds. */
  public boolean isAdded() {
    return number.isPresent();
  }
}
