package dev.kvorum.kvnode.shard.machine;

import java.time.Duration;
import java.util.Optional;

/** How fresh the answer to a read must be. */
public sealed interface Consistency {

  /**
   * At least as new as every write that was acknowledged before the read began; confirmed by a
   * round trip to a majority.
   */
  record Linearizable() implements Consistency {}

  /**
   * The same, guaranteed by the leader's lease: no round, but it assumes that clocks run at about
   * the same speed.
   */
  record Lease() implements Consistency {}

  /** The state of this replica, not older than {@code maxStaleness} if that is given. */
  record Stale(Optional<Duration> maxStaleness) implements Consistency {}

  /** Whether any replica may answer alone, which can't say how old its state is. */
  static boolean isOfOneReplica(Consistency consistency) {
    return consistency instanceof Stale(var maxStaleness) && maxStaleness.isEmpty();
  }

  Consistency LINEARIZABLE = new Linearizable();
}
