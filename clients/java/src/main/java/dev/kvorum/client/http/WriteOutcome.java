package dev.kvorum.client.http;

/** The outcome of a write, as {@link AnswerJudge} reads it from an answer. */
public enum WriteOutcome {
  WRITTEN,
  /** Refused for good: sent again, it would be refused again. */
  REJECTED,
  /** Nothing was done, and later it may be. */
  REFUSED,
  /** It may have been written, or be written yet. */
  UNKNOWN;

  /** Whether the write is done with: sent again, it would change nothing. */
  public boolean isFinal() {
    return this == WRITTEN || this == REJECTED;
  }
}
