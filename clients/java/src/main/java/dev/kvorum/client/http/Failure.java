package dev.kvorum.client.http;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** How an attempt has ended that is not a node's success. */
public sealed interface Failure {

  /** For people, without a period. */
  String reason();

  /** Whether the attempt may have been carried out, or may be yet. */
  boolean isOutcomeUnknown();

  /** Empty without an answer. */
  default Optional<ProblemDetail> problem() {
    return Optional.empty();
  }

  /** How long the answer has asked the client to wait; empty if it has not. */
  default Optional<Duration> retryAfter() {
    return Optional.empty();
  }

  /** Whether a node has answered that the user is above its rate limit. */
  default boolean isRateLimit() {
    return problem().isPresent() && problem().get().is("rate-limited");
  }

  /** Whether a node has answered that a transaction has locked the key. */
  default boolean isLockedKey() {
    return problem().isPresent() && problem().get().is("in-transaction");
  }

  /** No endpoint took a connection, so nothing was sent. */
  record Unreachable(Endpoints.NoneReachable cause) implements Failure {

    @Override
    public String reason() {
      return cause.summary();
    }

    @Override
    public boolean isOutcomeUnknown() {
      return false;
    }
  }

  /**
   * The request may have been sent, and its answer is missing, cut off or unreadable.
   *
   * @param cause a {@link NoResponseException}, or what the reader of the answer has thrown
   */
  record Lost(Endpoint endpoint, IOException cause) implements Failure {

    @Override
    public String reason() {
      return String.valueOf(cause.getMessage());
    }

    @Override
    public boolean isOutcomeUnknown() {
      return true;
    }
  }

  /**
   * A node or another server has answered.
   *
   * @param version of the key, after a failed condition
   * @param ttlMillis how long the key still lives, after an add that was out of range
   * @param body or its start, if it is longer than any problem document
   */
  record Answered(
      Endpoint endpoint,
      ProblemDetail detail,
      Optional<String> version,
      Optional<String> ttlMillis,
      Optional<Duration> retryAfter,
      byte[] body)
      implements Failure {
    public Answered(
        Endpoint endpoint, ProblemDetail detail, Optional<String> version, byte[] body) {
      this(endpoint, detail, version, Optional.empty(), Optional.empty(), body);
    }

    @Override
    public String reason() {
      return detail.summary();
    }

    @Override
    public boolean isOutcomeUnknown() {
      return detail.isOutcomeUnknown();
    }

    @Override
    public Optional<ProblemDetail> problem() {
      return Optional.of(detail);
    }
  }
}
