package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Campaign;
import dev.kvorum.kvnode.raft.Message.PreVote;
import dev.kvorum.kvnode.raft.Message.Verdict;

/** PreVote: asks whether it could win an election before it raises any term (Raft thesis §9.6). */
final class PreCandidate implements Role {

  private final ReplicaState replicaState;

  /**
   * When to repeat the requests. Soon, as some voters may have refused only because a lease had a
   * little time left, and others may just be starting.
   */
  private final long askAgainAt;

  /** When the first round of this PreVote phase began. */
  private final long asksSince;

  private final VoteTally voteTally = new VoteTally();

  PreCandidate(ReplicaState replicaState) {
    this(replicaState, replicaState.now());
  }

  private PreCandidate(ReplicaState replicaState, long asksSince) {
    this.replicaState = replicaState;
    this.asksSince = asksSince;
    askAgainAt = replicaState.now() + replicaState.options.heartbeatNanos();
    voteTally.count(replicaState.id, Verdict.GRANTED);
    for (long voter : replicaState.members().voters()) {
      if (voter != replicaState.id) {
        replicaState.outbox.send(
            new PreVote(replicaState.to(voter), replicaState.term() + 1, replicaState.log.last()));
      }
    }
  }

  @Override
  public RoleName name() {
    return RoleName.PRE_CANDIDATE;
  }

  /**
   * Whether this replica may refuse its pre-vote to a competing pre-candidate with a higher id.
   * Only for the shortest election timeout: otherwise a replica that can't reach a majority would
   * block the only one that can, for ever.
   */
  boolean hasPriority() {
    return replicaState.now() - asksSince < replicaState.options.electionMinNanos();
  }

  @Override
  public Role tick() {
    return replicaState.now() >= askAgainAt ? new PreCandidate(replicaState, asksSince) : this;
  }

  @Override
  public Role receive(Message message) {
    return switch (message) {
      case Message.PreVoteReply reply -> count(reply);
      case Message.FromLeader fromLeader ->
          new Follower(replicaState, fromLeader.route().from()).receive(fromLeader);
      case Message.Election _, Message.ToLeader _ -> this;
    };
  }

  private Role count(Message.PreVoteReply reply) {
    voteTally.count(reply.route().from(), reply.verdict());
    return switch (voteTally.tally(replicaState.members())) {
      case WON -> new Candidate(replicaState, Campaign.TIMEOUT);
      case LOST -> new Follower(replicaState, HardState.NOBODY);
      case OPEN -> this;
    };
  }
}
