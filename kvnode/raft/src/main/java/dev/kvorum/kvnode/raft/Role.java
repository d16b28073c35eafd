package dev.kvorum.kvnode.raft;

/** The behaviour of a replica in one role; every step returns the role to continue in. */
sealed interface Role permits Follower, PreCandidate, Candidate, Leader {

  RoleName name();

  /** Checks the role's timers after the clock has advanced. */
  Role tick();

  /** See {@link RaftCore#stalled}. A candidate has no leader to lose, and lets its timers run. */
  default void stalled(long nanos) {}

  /** Handles a message of this replica's term, or a pre-vote of a later one. */
  Role receive(Message message);

  /** The last write to disk is synced. */
  default Role persisted() {
    return this;
  }

  /** The last index that all peers have synced; only a leader has peers to wait for. */
  default long matchedByAll() {
    return Long.MAX_VALUE;
  }

  /** Whether the group is quiescent as far as known: no tick is needed until the next call. */
  default boolean isQuiescent() {
    return false;
  }

  /** Replica id of the leader of this term as far as known, or {@link HardState#NOBODY}. */
  default long leader() {
    return HardState.NOBODY; // an election is under way
  }
}
