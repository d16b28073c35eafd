package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Campaign;
import dev.kvorum.kvnode.raft.Message.PreVote;
import dev.kvorum.kvnode.raft.Message.PreVoteReply;
import dev.kvorum.kvnode.raft.Message.Verdict;
import dev.kvorum.kvnode.raft.Message.Vote;
import dev.kvorum.kvnode.raft.Message.VoteReply;

/**
 * Decides whether this replica grants a vote or pre-vote (Raft §5.2, §5.4.1). Learners vote too: a
 * learner may not know yet that it has become a voter.
 */
final class VotingRules {

  private final ReplicaState replicaState;

  VotingRules(ReplicaState replicaState) {
    this.replicaState = replicaState;
  }

  /** Answers a pre-vote, which binds nobody and changes no state. */
  void answer(PreVote request, Role role) {
    boolean granted =
        request.term() > replicaState.term()
            && !role.name().equals(RoleName.LEADER)
            && !replicaState.leaderMayHoldLease()
            && isUpToDate(request.last())
            && !ownPreVoteHasPriority(request, role);
    // A grant carries the requested term; a refusal carries this replica's, so that a replica that
    // fell behind catches up.
    replicaState.outbox.send(
        new PreVoteReply(
            request.route().back(),
            granted ? request.term() : replicaState.term(),
            verdict(granted)));
  }

  /**
   * If two pre-candidates have equal logs, the one with the lower id goes first. Otherwise both
   * would campaign and split the votes.
   */
  private boolean ownPreVoteHasPriority(PreVote request, Role role) {
    return role instanceof PreCandidate asking
        && asking.hasPriority()
        && request.last().equals(replicaState.log.last())
        && replicaState.id < request.route().from();
  }

  /**
   * Whether to ignore a vote request of a later term, together with its term. Otherwise a follower
   * could acknowledge the leader, be disconnected for a moment and vote for another, while the old
   * leader answers stale reads inside its lease (safety rule 4).
   */
  boolean ignores(Vote request, Role role) {
    boolean leaderIsAlive =
        role.name().equals(RoleName.LEADER) || replicaState.leaderMayHoldLease();
    return leaderIsAlive && request.campaign() != Campaign.TRANSFER;
  }

  /** Answers a vote request of the current term. */
  void answer(Vote request, Role role) {
    long candidate = request.route().from();
    boolean granted =
        role.leader() == HardState.NOBODY
            && replicaState.mayVoteFor(candidate)
            && isUpToDate(request.last())
            && !(replicaState.leaderMayHoldLease() && request.campaign() != Campaign.TRANSFER);
    if (granted) {
      replicaState.voteFor(candidate);
    }
    replicaState.sendWhenHardStateSynced(
        new VoteReply(request.route().back(), replicaState.term(), verdict(granted)));
  }

  private boolean isUpToDate(LogPosition candidateLast) {
    return candidateLast.compareTo(replicaState.log.last()) >= 0;
  }

  private static Verdict verdict(boolean granted) {
    return granted ? Verdict.GRANTED : Verdict.REFUSED;
  }
}
