package dev.kvorum.kvnode.shard.replica.line;

import java.time.Duration;
import java.util.List;

/** What a node asks of the lines of a shard. A ticket names one waiter of that node. */
public sealed interface LineRequest {

  /** Differs for each start of each node. */
  long sender();

  /**
   * Takes a place. The answer comes at once.
   *
   * @param waitNanos the leader forgets the place some time after this, as a leave may get lost
   */
  record Join(long sender, long ticket, Awaited awaited, long waitNanos) implements LineRequest {}

  /**
   * Gives up a place, or ends a turn.
   *
   * @param triesOnceMore whether the waiter now sends its put without a turn
   */
  record Leave(long sender, long ticket, boolean triesOnceMore) implements LineRequest {}

  /**
   * Waits until waiters of the node are called, for {@link #NANOS_MAX} at most.
   *
   * @param heard the tickets of the last answer. The leader repeats a call until it is heard.
   */
  record Listen(long sender, long session, List<Long> heard) implements LineRequest {
    public static final long NANOS_MAX = Duration.ofSeconds(3).toNanos();
  }
}
