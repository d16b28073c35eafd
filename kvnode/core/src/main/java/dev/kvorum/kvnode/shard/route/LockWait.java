package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.Stage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Lets one read wait for exclusive locks at a replica here. It waits for the locks that the replica
 * has when the read first meets one, and for no later ones. For the thread of the read.
 */
final class LockWait {
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(1).toNanos() / 4;
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(25).toNanos();

  private final LocalShard shard;
  private final Clock clock;
  private final long deadlineNanos;
  private final LongPredicate awaited;

  /** Called when the replica has applied the read index of a linearizable read. */
  LockWait(LocalShard shard, Clock clock, long deadlineNanos) {
    this.shard = shard;
    this.clock = clock;
    this.deadlineNanos = deadlineNanos;
    awaited = shard.reader().locksSoFar();
  }

  /** The tickets of the locks to wait for. */
  LongPredicate awaited() {
    return awaited;
  }

  /**
   * Returns empty when the key is free. It asks for read indexes meanwhile: otherwise a follower
   * learns only with the next heartbeat that the lock is gone, or never if it is cut off.
   */
  Optional<Outcome.Refusal> await(byte[] key) {
    long began = clock.nanos();
    Optional<Outcome.Refusal> refusal = Optional.empty();
    for (boolean isFirst = true;
        refusal.isEmpty() && shard.reader().isLocked(key, awaited);
        isFirst = false) {
      if (!isFirst) {
        clock.sleepNanos(
            this, Math.clamp((clock.nanos() - began) / 4, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
      }
      refusal = catchUp();
    }
    RequestTrace.current().ifPresent(trace -> trace.add(Stage.Kind.LOCK, began, ""));
    return refusal;
  }

  private Optional<Outcome.Refusal> catchUp() {
    Optional<Outcome.Refusal> refusal = shard.catchUp(deadlineNanos);
    return clock.nanos() - deadlineNanos >= 0 ? Optional.of(new Outcome.Locked()) : refusal;
  }
}
