package dev.kvorum.client;

/**
 * The result of a read with a {@link Condition}.
 *
 * @param <T> an {@link Entry}, or a {@link ListItem.Key} for a read without the value
 */
public sealed interface ReadResult<T> {
  /** The key exists, and the condition holds. */
  record Found<T>(T entry) implements ReadResult<T> {}

  /** There is no such key, whatever the condition. */
  record Missing<T>() implements ReadResult<T> {}

  /**
   * The key exists, but the condition doesn't hold. For {@link Condition#isNot} this means that the
   * key has not changed.
   */
  record ConditionFailed<T>(Version current) implements ReadResult<T> {}
}
