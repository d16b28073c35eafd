package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Optional;

/** Whether a replica may answer a read. */
public sealed interface ReadResult {

  /**
   * The engine may be read now.
   *
   * @param lease for a read by lease: {@link RaftReplica#isLeaseValid} must return true
   *     <i>after</i> the engine was read. Otherwise the process is paused between the two, or
   *     transfers its leadership, and answers with a value that another leader has overwritten.
   */
  record Granted(Optional<Lease> lease) implements ReadResult {}

  /**
   * @param untilNanos monotonic time before which no other replica leads, unless leadership is
   *     transferred
   * @param term in which the lease was held
   */
  record Lease(long untilNanos, long term) {

    /** Counts the time that the monotonic clock has missed too (safety rule A32). */
    boolean hasTimeLeft(Clock clock, long lengthNanos) {
      return clock.nanosSince(untilNanos - lengthNanos) < lengthNanos;
    }
  }

  record Refused(Outcome.Refusal why) implements ReadResult {}
}
