package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Campaign;
import dev.kvorum.kvnode.raft.Message.Verdict;
import dev.kvorum.kvnode.raft.Message.Vote;

/**
 * Holds an election in a new term (Raft §5.2). Its own vote counts once it is synced, like every
 * other vote.
 */
final class Candidate implements Role {

  private final ReplicaState replicaState;

  /**
   * Runs from when the vote requests are sent: a slow disk here must not use up the voters' time to
   * answer.
   */
  private long deadline;

  private final Campaign campaign;
  private long askAgainAt;

  private final VoteTally voteTally = new VoteTally();

  Candidate(ReplicaState replicaState, Campaign campaign) {
    this.replicaState = replicaState;
    this.campaign = campaign;
    replicaState.advanceTerm(replicaState.term() + 1);
    replicaState.voteFor(replicaState.id);
    requestMissingVotes();
  }

  private void requestMissingVotes() {
    for (long voter : replicaState.members().voters()) {
      if (voter != replicaState.id && voteTally.isMissing(voter)) {
        replicaState.sendWhenHardStateSynced(
            new Vote(
                replicaState.to(voter), replicaState.term(), replicaState.log.last(), campaign));
      }
    }
  }

  @Override
  public RoleName name() {
    return RoleName.CANDIDATE;
  }

  @Override
  public Role tick() {
    boolean hasAsked = voteTally.isGrantedBy(replicaState.id);
    if (hasAsked && replicaState.now() >= deadline) {
      return new PreCandidate(replicaState);
    }
    if (hasAsked && replicaState.now() >= askAgainAt) { // a silent voter may just be starting
      askAgainAt = replicaState.now() + replicaState.options.heartbeatNanos();
      requestMissingVotes();
    }
    return this;
  }

  @Override
  public Role persisted() {
    if (!replicaState.hardStateIsSynced()) {
      return this;
    }
    if (voteTally.isMissing(replicaState.id)) {
      voteTally.count(replicaState.id, Verdict.GRANTED);
      deadline = replicaState.now() + replicaState.voteTimeoutNanos();
      askAgainAt = replicaState.now() + replicaState.options.heartbeatNanos();
    }
    return tally();
  }

  @Override
  public Role receive(Message message) {
    return switch (message) {
      case Message.VoteReply reply -> {
        voteTally.count(reply.route().from(), reply.verdict());
        yield tally();
      }
      case Message.FromLeader fromLeader ->
          new Follower(replicaState, fromLeader.route().from()).receive(fromLeader);
      case Message.Election _, Message.ToLeader _ -> this;
    };
  }

  private Role tally() {
    return switch (voteTally.tally(replicaState.members())) {
      case WON -> voteTally.isGrantedBy(replicaState.id) ? lead() : this;
      case LOST -> new Follower(replicaState, HardState.NOBODY);
      case OPEN -> this;
    };
  }

  private Role lead() {
    replicaState.leadershipChanges(
        switch (campaign) {
          case TIMEOUT -> LeadershipReason.ELECTION_TIMEOUT;
          case TRANSFER -> LeadershipReason.TRANSFER;
        });
    return new Leader(replicaState);
  }
}
