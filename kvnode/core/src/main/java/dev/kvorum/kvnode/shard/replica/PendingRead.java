package dev.kvorum.kvnode.shard.replica;

import java.util.function.Consumer;

/**
 * A read that waits until the engine may be read for it. Its callback is called exactly once: on
 * the replica thread, or on the caller's if the read is refused at once.
 */
public final class PendingRead implements ReplicaInput {

  /** How the replica shows that its state is new enough. */
  public enum Proof {
    ROUND,
    /** The leader's lease if there is one, otherwise a round. */
    LEASE
  }

  private final Proof proof;
  private final long deadlineNanos;
  private final Consumer<ReadResult> end;

  /**
   * @param end must not block: it only hands the result over
   */
  public PendingRead(Proof proof, long deadlineNanos, Consumer<ReadResult> end) {
    this.proof = proof;
    this.deadlineNanos = deadlineNanos;
    this.end = end;
  }

  Proof proof() {
    return proof;
  }

  boolean isOver(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  void end(ReadResult how) {
    end.accept(how);
  }
}
