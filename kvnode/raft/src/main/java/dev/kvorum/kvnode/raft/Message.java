package dev.kvorum.kvnode.raft;

import java.util.List;

/**
 * The messages between replicas of one group. Each names sender and receiver by replica id, so that
 * a message to or from a removed replica is not taken for its successor's (safety rule 2).
 */
public sealed interface Message {

  Route route();

  /**
   * The sender's term, except for a pre-vote and its grant, which carry the term that the campaign
   * would have.
   */
  long term();

  /** Vote requests, which {@link VotingRules} decides, and votes, which candidates count. */
  sealed interface Election extends Message {}

  /** Sent only by the leader of its term, so the receiver learns the leader's id. */
  sealed interface FromLeader extends Message {}

  /** Has a meaning only for the leader of its term. */
  sealed interface ToLeader extends Message {}

  /**
   * @param shard the group's shard, for log lines and for a node that does not know {@code to}
   * @param from replica id of the sender
   * @param to replica id of the receiver
   */
  record Route(long shard, long from, long to) {
    public Route back() {
      return new Route(shard, to, from);
    }
  }

  /**
   * Why an election is held. A leadership transfer may interrupt a lease, as its leader gave it up.
   */
  enum Campaign {
    TIMEOUT,
    TRANSFER
  }

  enum Verdict {
    GRANTED,
    REFUSED
  }

  /** Asks whether the receiver would grant a vote; changes no state (Raft thesis §9.6). */
  record PreVote(Route route, long term, LogPosition last) implements Election {}

  record PreVoteReply(Route route, long term, Verdict verdict) implements Election {}

  /** RequestVote (Raft §5.2). */
  record Vote(Route route, long term, LogPosition last, Campaign campaign) implements Election {}

  record VoteReply(Route route, long term, Verdict verdict) implements Election {}

  /**
   * AppendEntries (Raft §5.3).
   *
   * @param commit the leader's commit index
   * @param round the leader's latest broadcast round; an acknowledgement of it proves leadership as
   *     of the round's start
   */
  record Append(
      Route route, long term, LogPosition previous, List<Entry> entries, long commit, long round)
      implements FromLeader {}

  /** The sender's log matches the leader's up to {@code match}, and is synced up to there. */
  record Appended(Route route, long term, long match, long round) implements ToLeader {}

  /**
   * The receiver has no entry at {@code previous}.
   *
   * @param hint the last position in the receiver's log that could match the leader's; its index is
   *     below that of {@code previous}
   */
  record AppendRejected(Route route, long term, LogPosition previous, LogPosition hint, long round)
      implements ToLeader {}

  /**
   * Keeps followers from campaigning, spreads the commit index and carries read rounds. It never
   * waits for a disk.
   *
   * @param commit the leader's commit index, but at most what the receiver is known to have synced.
   *     A receiver that restarted or was quiescent learns it this way without another append
   */
  record Heartbeat(Route route, long term, long commit, long round) implements FromLeader {}

  record HeartbeatReply(Route route, long term, long round) implements ToLeader {}

  /**
   * Replaces the reply to a heartbeat while the sender has its log and its vote, but has lost the
   * state that the log follows (safety rule D1), or still restores it from a snapshot.
   *
   * @param wantsSnapshot whether it would install a snapshot now
   */
  record StateMissing(Route route, long term, long round, boolean wantsSnapshot)
      implements ToLeader {}

  /**
   * A heartbeat that asks for quiescence: the leader's log ends at {@code last} and is committed up
   * to there. A follower with the same log agrees and becomes quiescent; for any other it is a
   * plain heartbeat (safety rule 6).
   */
  record Quiesce(Route route, long term, LogPosition last, long round) implements FromLeader {}

  /** The sender is quiescent as of this round, and campaigns only if its leader's node is lost. */
  record QuiesceReply(Route route, long term, long round) implements ToLeader {}

  /** A quiescent follower got a vote request, and asks its leader for a heartbeat. */
  record Wake(Route route, long term) implements ToLeader {}

  /** Tells the target of a leadership transfer to campaign at once (Raft thesis §3.10). */
  record TimeoutNow(Route route, long term) implements FromLeader {}

  /**
   * A follower asks for a read index; its {@code token} comes back in the reply (Raft thesis §6.4).
   */
  record ReadIndex(Route route, long term, long token) implements ToLeader {}

  record ReadIndexReply(Route route, long term, long token, long index) implements FromLeader {}

  /**
   * Refuses a read index to a replica that is not in the leader's membership: it was removed and
   * doesn't know it yet. The receiver must conclude nothing else, as the removal may not be
   * committed yet.
   */
  record ReadRefused(Route route, long term, long token) implements FromLeader {}

  /**
   * A part of a snapshot. It must continue where the previous chunk of the same snapshot ended.
   *
   * @param snapshot identifies the snapshot; a chunk of another one starts a new transfer
   * @param offset of {@code bytes} in the snapshot's stream
   * @param total bytes of the whole stream. In all chunks but the last ones it may be an estimate,
   *     which is beyond the end of the chunk
   */
  record SnapshotChunk(
      Route route,
      long term,
      SnapshotId snapshot,
      Membership membership,
      long offset,
      long total,
      byte[] bytes)
      implements FromLeader {}

  /**
   * @param next the offset that the receiver expects next; never the end of the snapshot
   */
  record SnapshotReply(Route route, long term, SnapshotId snapshot, long next)
      implements ToLeader {}

  /**
   * Tells the leader which entries the sender needs while it catches up by a snapshot. Each other
   * member gets it too, as it may be the next leader, so it counts in any term.
   *
   * @param afterIndex the sender needs the entries after this one
   * @param isReceiving whether the snapshot is still on its way
   */
  record CatchingUp(Route route, long term, long afterIndex, boolean isReceiving)
      implements ToLeader {}

  /**
   * @param number chosen by the sender, unique while its process runs
   * @param position the last position that the snapshot covers
   */
  record SnapshotId(long number, LogPosition position) {}
}
