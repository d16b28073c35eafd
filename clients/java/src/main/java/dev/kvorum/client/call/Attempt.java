package dev.kvorum.client.call;

import dev.kvorum.client.http.Failure;
import java.util.Optional;

/**
 * One attempt of a call.
 *
 * @param value what was read from a node's success
 * @param failure of any other attempt. That of a {@code RESULT} is a node's answer, such as {@code
 *     key-not-found}.
 */
public record Attempt<T>(AttemptEnd end, Optional<T> value, Optional<Failure> failure) {
  static <T> Attempt<T> succeeded(T value) {
    return new Attempt<>(AttemptEnd.RESULT, Optional.of(value), Optional.empty());
  }

  static <T> Attempt<T> failed(AttemptEnd end, Failure failure) {
    return new Attempt<>(end, Optional.empty(), Optional.of(failure));
  }
}
