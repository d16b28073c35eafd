package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.WriteOutcome;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides which lines of a request are sent again, and when. It has no clock and no connection.
 *
 * <p>The first line that isn't done with is sent again together with <em>all</em> after it, also
 * those that were written. Otherwise:
 *
 * <ol>
 *   <li>line 10 sets a key, and so does line 5000;
 *   <li>line 10 is refused, line 5000 is written;
 *   <li>line 10 alone is sent again and written, and the key keeps the old value.
 * </ol>
 *
 * <p>An unknown line may come into effect for as long as a node may work on its request. That time
 * begins when the node has all of it, which is before the answer ends or breaks off. So nothing is
 * sent again until as much time has passed since then: a late line would overwrite it.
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
   * @param done how many lines from the first one on are done with
   * @param pause before the others are sent again; empty to give up
   */
  record Decision(int done, Optional<Duration> pause) {}

  /**
   * @param outcomes of all lines of the request, whose answer has just ended
   */
  Decision after(List<WriteOutcome> outcomes) {
    int done = 0;
    while (done < outcomes.size() && outcomes.get(done).isFinal()) {
      done++;
    }
    fruitlessTries = done == 0 ? fruitlessTries + 1 : 0;
    if (fruitlessTries == FRUITLESS_TRIES_MAX) {
      return new Decision(done, Optional.empty());
    }
    Duration rising = PAUSE_MIN.multipliedBy(1L << Math.max(0, fruitlessTries - 1));
    Duration pause = Collections.min(List.of(rising, PAUSE_MAX));
    return new Decision(
        done,
        Optional.of(
            outcomes.contains(WriteOutcome.UNKNOWN)
                ? Collections.max(List.of(pause, requestTime))
                : pause));
  }
}
