package dev.kvorum.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides what a running watch does after a failure. It has no clock and no socket. */
final class WatchRules {
  /** A kubelet may take over a minute to replace the file of a token. */
  private static final long UNAUTHENTICATED_NANOS_MAX = Duration.ofMinutes(2).toNanos();

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;

  private final boolean listsAgain;
  private OptionalLong unauthenticatedSinceNanos = OptionalLong.empty();

  enum Step {
    RESUME,
    LIST_AGAIN,
    FAIL
  }

  /** Where the failed stream has stopped. */
  enum Position {
    /** In a list, before any list cursor. */
    START_OF_LIST,
    /** In a list, behind a list cursor. */
    WITHIN_LIST,
    CHANGES
  }

  WatchRules(WatchRequest request) {
    listsAgain = request.from() == From.START && !request.isOfAllChanges();
  }

  /**
   * @param answer empty if there was none
   */
  Step after(Optional<Problem> answer, Position position, long nowNanos) {
    if (answer.isEmpty()) {
      return Step.RESUME;
    }
    String type = answer.get().type();
    int status = answer.get().status();
    if (position != Position.CHANGES && type.equals("history-gone")) {
      return Step.LIST_AGAIN;
    }
    if (type.equals("history-gone") || (status == WatchStream.GONE && type.equals("history-off"))) {
      return listsAgain ? Step.LIST_AGAIN : Step.FAIL;
    }
    if (type.equals("unauthenticated")) {
      long since = unauthenticatedSinceNanos.orElse(nowNanos);
      unauthenticatedSinceNanos = OptionalLong.of(since);
      return nowNanos - since < UNAUTHENTICATED_NANOS_MAX ? Step.RESUME : Step.FAIL;
    }
    return status == TOO_MANY_REQUESTS || (status >= SERVER_ERROR && status != NOT_IMPLEMENTED)
        ? Step.RESUME
        : Step.FAIL;
  }

  /** A node has accepted the watch. */
  void connected() {
    unauthenticatedSinceNanos = OptionalLong.empty();
  }
}
