package dev.kvorum.client;

import java.time.Duration;

/** Is told of the end of each call, for metrics. Each page of a scan counts as a call. */
@FunctionalInterface
public interface CallListener {
  /**
   * Runs on the caller's thread, or for an asynchronous call on one of the client's, so it must be
   * quick. Exceptions are logged.
   */
  void onEnd(Event event);

  /**
   * A call that has ended.
   *
   * @param keyspace its name
   * @param operation {@code get}, {@code put}, {@code delete}, {@code touch}, {@code add}, {@code
   *     atomic}, {@code scan}, {@code count} or {@code deleteAll}
   * @param outcome how it has ended
   * @param attempts above 1 if it was repeated; 0 if it never had a connection's turn
   * @param duration with all waiting
   */
  record Event(
      String keyspace, String operation, Outcome outcome, int attempts, Duration duration) {}

  /** How a call has ended. */
  enum Outcome {
    /** A node has carried it out. That includes a missing key and a failed condition. */
    RESULT,
    /** With a {@link NotDoneException}. */
    NOT_DONE,
    /** With an {@link OutcomeUnknownException}. */
    UNKNOWN
  }
}
