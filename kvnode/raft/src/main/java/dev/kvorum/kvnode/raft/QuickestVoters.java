package dev.kvorum.kvnode.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Chooses the peers that a leader asks in a read round. While reads come more often than
 * heartbeats, the leader asks only the voters that were the first to confirm the previous round.
 * With three members that halves the messages of a read.
 *
 * <p>The choice can't break a safety rule, as a round counts only when a majority has acknowledged
 * it. Heartbeats still go to all peers, so a quicker voter soon replaces a slower one.
 */
final class QuickestVoters {

  /** The leader asks the other peers if nearby voters have not confirmed a round in this time. */
  private static final long PATIENCE_NANOS = 5_000_000;

  private final ReplicaState replicaState;
  private final LeadershipRounds rounds;
  private final Map<Long, FollowerProgress> peers;
  private final List<Long> voters = new ArrayList<>();

  /** When the latest read round began. */
  private long askedAt = Long.MIN_VALUE / 2;

  /** The latest round that went only to the chosen voters. */
  private long partialRound;

  /** The peers that have not got that round. */
  private final List<Long> leftOut = new ArrayList<>();

  QuickestVoters(
      ReplicaState replicaState, LeadershipRounds rounds, Map<Long, FollowerProgress> peers) {
    this.replicaState = replicaState;
    this.rounds = rounds;
    this.peers = peers;
  }

  /** Returns the peers that get the read round which has just begun. */
  Iterable<Long> choose() {
    boolean isClose = replicaState.now() - askedAt < replicaState.options.heartbeatNanos();
    askedAt = replicaState.now();
    if (!isClose || voters.isEmpty() || !peers.keySet().containsAll(voters)) {
      return peers.keySet();
    }
    partialRound = rounds.latest();
    leftOut.clear();
    leftOut.addAll(peers.keySet());
    leftOut.removeAll(voters);
    return voters;
  }

  /** A majority has just acknowledged this round. */
  void confirmed(long round) {
    voters.clear();
    for (long voter : replicaState.members().voters()) {
      FollowerProgress peer = peers.get(voter);
      if (peer != null && peer.ackedRound() >= round) {
        voters.add(voter);
      }
    }
  }

  /** Whether the chosen voters are late, and other peers have not got the latest round. */
  boolean areLate() {
    long patience = MemberRoundTrips.timeout(PATIENCE_NANOS, replicaState.roundTrips.toMajority());
    return !leftOut.isEmpty()
        && partialRound == rounds.latest()
        && rounds.isUnconfirmedSince(replicaState.now() - patience);
  }

  /**
   * Returns the peers that now get the latest round too. The confirmation of that round also counts
   * for the earlier ones.
   */
  List<Long> takeSubstitutes() {
    List<Long> substitutes = leftOut.stream().filter(peers::containsKey).toList();
    leftOut.clear();
    return substitutes;
  }
}
