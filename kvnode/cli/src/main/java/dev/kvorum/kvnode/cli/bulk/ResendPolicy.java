package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.WriteOutcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the open lines of a request are sent again. It has no clock and no connection.
 *
 * <p>An unknown line may come into effect for as long as a node may work on its request. That time
 * begins when the node has all of it, which is before the answer ends or breaks off. So without a
 * writer nothing is sent again until as much time has passed since then: a late line would
 * overwrite it.
 */
final class ResendPolicy {

  /** About a minute without any progress: longer than an election, and than the start of a node. */
  static final int FRUITLESS_TRIES_MAX = 16;

  private static final Duration PAUSE_MIN = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  private final Duration requestTime;
  private int fruitlessTries;

  /**
   * @param requestTime how long a node may carry out lines of a request
   */
  ResendPolicy(Duration requestTime) {
    this.requestTime = requestTime;
  }

  /**
   * Returns nothing to give up.
   *
   * @param outcomes of all lines of the request, whose answer has just ended
   */
  Optional<Duration> pauseAfter(List<WriteOutcome> outcomes) {
    fruitlessTries = outcomes.getFirst().isFinal() ? 0 : fruitlessTries + 1;
    if (fruitlessTries == FRUITLESS_TRIES_MAX) {
      return Optional.empty();
    }
    Duration rising = PAUSE_MIN.multipliedBy(1L << Math.max(0, fruitlessTries - 1));
    Duration pause = Collections.min(List.of(rising, PAUSE_MAX));
    return Optional.of(
        outcomes.contains(WriteOutcome.UNKNOWN)
            ? Collections.max(List.of(pause, requestTime))
            : pause);
  }
}
