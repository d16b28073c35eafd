package dev.kvorum.client.http;

import dev.kvorum.client.http.RetryPolicy.Decision;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The retry rules for each kind of request. They have no clock and no socket. */
public final class RetryPolicies {

  public static final int PAGE_TRIES_MAX = 30;
  public static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(90);

  /** Nodes may restart during a change, and a restarted one may not know of it yet. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration PAGE_PAUSE = Duration.ofSeconds(1);
  private static final Duration WATCH_PAUSE = Duration.ofMillis(500);
  private static final Duration BACKUP_PAUSE = Duration.ofMillis(500);
  private static final Duration PROGRESS_PAUSE = Duration.ofMillis(300);
  private static final Duration LOCK_PAUSE = Duration.ofMillis(100);

  private RetryPolicies() {}

  /** Never repeats. The next request goes to another node. */
  public static RetryPolicy once() {
    return attempt -> Decision.giveUp(attempt.othersFirst());
  }

  /** For keys and scans: passes over nodes that are not ready, as these have done nothing. */
  public static RetryPolicy firstReady() {
    return attempt -> {
      if (attempt.failure() instanceof Failure.Answered answered
          && answered.detail().is("not-ready")) {
        Endpoints later = attempt.endpoints().after(answered.endpoint());
        if (!later.all().isEmpty()) {
          return Decision.retry(later, Duration.ZERO);
        }
      }
      return Decision.giveUp(attempt.endpoints());
    };
  }

  /** For a page that is read whole before it is used: reading changes nothing. */
  public static RetryPolicy page() {
    return attempt ->
        attempt.number() == PAGE_TRIES_MAX || attempt.hasProblem(problem -> !problem.isTransient())
            ? Decision.giveUp(attempt.endpoints())
            : Decision.retry(attempt.othersFirst(), PAGE_PAUSE);
  }

  /**
   * For a watch, which resumes at another node without a limit. That includes {@code history-gone}:
   * the caller drops its cursor then, or ends the watch.
   */
  public static RetryPolicy watch(BooleanSupplier hasCursor) {
    return attempt -> {
      // A proxy answers 502 or 504 while a node restarts, but also if its route has never worked.
      boolean isWorthWaiting =
          attempt.hasProblem(
              problem -> hasCursor.getAsBoolean() ? problem.isOutage() : problem.status() == 503);
      if (!isWorthWaiting && attempt.hasProblem(problem -> !problem.is("history-gone"))) {
        return Decision.giveUp(attempt.endpoints());
      }
      boolean hasLasted =
          !(attempt.failure() instanceof Failure.Unreachable)
              && attempt.endedAfter().minus(attempt.begunAfter()).compareTo(WATCH_PAUSE) >= 0;
      return Decision.retry(attempt.othersFirst(), hasLasted ? Duration.ZERO : WATCH_PAUSE);
    };
  }

  /**
   * For the requests of a lock, each of which may be repeated without harm: they go to one node
   * after the other until one has answered for good.
   *
   * @param time after which no attempt begins
   */
  public static RetryPolicy lock(Duration time) {
    return attempt -> {
      if (isAnsweredForGood(attempt) || attempt.endedAfter().compareTo(time) >= 0) {
        return Decision.giveUp(attempt.endpoints());
      }
      if (attempt.failure() instanceof Failure.Answered answered
          && !answered.detail().isTransient()) {
        // This endpoint is no node, but the others may be.
        return Decision.retry(attempt.endpoints().without(answered.endpoint()), LOCK_PAUSE);
      }
      return Decision.retry(attempt.othersFirst(), LOCK_PAUSE);
    };
  }

  /** Whether neither time nor another endpoint can change the answer. */
  public static boolean isAnsweredForGood(FailedAttempt attempt) {
    boolean isLastEndpoint = attempt.endpoints().all().size() == 1;
    return attempt.hasProblem(
        problem -> !problem.isTransient() && (problem.isFromNode() || isLastEndpoint));
  }

  /**
   * For reading the progress of a change that a node has accepted, through restarts.
   *
   * @param newestFirst is asked before each repeat
   */
  public static RetryPolicy progress(Supplier<Endpoints> newestFirst) {
    return attempt ->
        attempt.endedAfter().compareTo(PROGRESS_TIMEOUT) >= 0
            ? Decision.giveUp(attempt.endpoints())
            : Decision.retry(newestFirst.get(), PROGRESS_PAUSE);
  }

  /**
   * For a request of a backup or a restore that is never sent again.
   *
   * @param connectWait how long it waits for a connection, until there was a first answer
   */
  public static RetryPolicy backupOnce(Duration connectWait, BooleanSupplier wasAnswered) {
    return attempt -> {
      if (attempt.failure() instanceof Failure.Unreachable
          && !wasAnswered.getAsBoolean()
          && attempt.endedAfter().compareTo(connectWait) < 0) {
        return Decision.retry(attempt.endpoints(), BACKUP_PAUSE);
      }
      return Decision.giveUp(
          attempt.failure() instanceof Failure.Lost ? attempt.othersFirst() : attempt.endpoints());
    };
  }

  /**
   * For a request of a backup or a restore that may be carried out twice. After a first answer it
   * is repeated through restarts and elections; before, it is like {@link #backupOnce}.
   */
  public static RetryPolicy backupRepeat(Duration connectWait, BooleanSupplier wasAnswered) {
    RetryPolicy once = backupOnce(connectWait, wasAnswered);
    return attempt ->
        !wasAnswered.getAsBoolean()
                || attempt.begunAfter().compareTo(BACKUP_TIMEOUT) >= 0
                || attempt.hasProblem(problem -> !problem.isOutage())
            ? once.after(attempt)
            : Decision.retry(attempt.othersFirst(), BACKUP_PAUSE);
  }
}
