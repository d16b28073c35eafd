package dev.kvorum.client.http;

import dev.kvorum.client.http.RetryPolicy.Decision;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The retry rules for each kind of request. They have no clock and no socket. */
public final class RetryPolicies {

  public static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(90);

  /** Nodes may restart during a change, and a restarted one may not know of it yet. */
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration BACKUP_PAUSE = Duration.ofMillis(500);
  private static final Duration PROGRESS_PAUSE = Duration.ofMillis(300);

  private RetryPolicies() {}

  /** Never repeats. The next request goes to another node. */
  public static RetryPolicy once() {
    return attempt -> Decision.giveUp(attempt.othersFirst());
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
