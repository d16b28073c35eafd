package dev.kvorum.kvnode.cli.client;

/** The outcome of a write, according to a node's answer. */
public enum WriteOutcome {
  WRITTEN,
  /** Refused for good: sent again, it would be refused again. */
  REJECTED,
  /** Nothing was done, and later it may be. */
  REFUSED,
  /** It may have been written, or be written yet. */
  UNKNOWN;

  private static final int BAD_REQUEST = 400;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int INTERNAL_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int UNAVAILABLE = 503;
  private static final int INSUFFICIENT_STORAGE = 507;

  public static WriteOutcome ofStatus(int status) {
    return switch (status) {
      case TOO_MANY_REQUESTS, UNAVAILABLE, INSUFFICIENT_STORAGE -> REFUSED;
      case NOT_IMPLEMENTED -> REJECTED;
      default -> status < BAD_REQUEST ? WRITTEN : status < INTERNAL_ERROR ? REJECTED : UNKNOWN;
    };
  }

  /** Whether the write is done with: sent again, it would change nothing. */
  public boolean isFinal() {
    return this == WRITTEN || this == REJECTED;
  }
}
