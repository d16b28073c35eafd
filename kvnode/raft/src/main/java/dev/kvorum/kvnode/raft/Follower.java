package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Append;
import dev.kvorum.kvnode.raft.Message.AppendRejected;
import dev.kvorum.kvnode.raft.Message.Appended;
import dev.kvorum.kvnode.raft.Message.Campaign;
import dev.kvorum.kvnode.raft.Message.Heartbeat;
import dev.kvorum.kvnode.raft.Message.HeartbeatReply;
import dev.kvorum.kvnode.raft.Message.Quiesce;
import dev.kvorum.kvnode.raft.Message.QuiesceReply;
import dev.kvorum.kvnode.raft.Message.ReadIndex;
import dev.kvorum.kvnode.raft.Message.Wake;

/**
 * Appends the leader's entries, and campaigns when it hears no leader (Raft §5.2, §5.3). A learner
 * is always a follower.
 */
final class Follower implements Role {

  private final ReplicaState replicaState;
  private long leader;
  private long electionDeadline;

  /** Up to here the log is known to be the leader's; later entries may differ from it. */
  private long matched;

  /** The highest commit index that the leader has named. It may overtake its entries. */
  private long leaderCommit;

  /** Whether it agreed to quiescence: it has the leader's whole log and expects no heartbeats. */
  private boolean quiet;

  /**
   * @param leader replica id of this term's leader, or {@link HardState#NOBODY} while it is unknown
   */
  Follower(ReplicaState replicaState, long leader) {
    this.replicaState = replicaState;
    this.leader = leader;
    electionDeadline = replicaState.now() + replicaState.electionTimeoutNanos();
  }

  /** A follower that campaigns as soon as other replicas may grant a vote. */
  static Follower campaigningAtOnce(ReplicaState replicaState) {
    var follower = new Follower(replicaState, HardState.NOBODY);
    follower.electionDeadline = Math.max(replicaState.now(), replicaState.noVoteBefore());
    return follower;
  }

  @Override
  public RoleName name() {
    return RoleName.FOLLOWER;
  }

  @Override
  public long leader() {
    return leader;
  }

  @Override
  public boolean isQuiescent() {
    return quiet;
  }

  @Override
  public Role tick() {
    if (quiet || !replicaState.mayCampaign()) {
      return this;
    }
    if (replicaState.isStateMissing) {
      return campaignsWithoutState() ? new PreCandidate(replicaState) : this;
    }
    if (replicaState.isOnlyCommittedVoter()) {
      return new Candidate(replicaState, Campaign.TIMEOUT);
    }
    if (replicaState.now() < electionDeadline) {
      return this;
    }
    return replicaState.isOnlyVoter()
        ? new Candidate(replicaState, Campaign.TIMEOUT)
        : new PreCandidate(replicaState);
  }

  @Override
  public void stalled(long nanos) {
    electionDeadline += nanos;
  }

  /**
   * Replicas with state go first. But this one may have the longest log, and then only it can pass
   * that on.
   */
  private boolean campaignsWithoutState() {
    return !replicaState.isOnlyVoter()
        && replicaState.now() >= electionDeadline + replicaState.quorumTimeoutNanos();
  }

  /**
   * The connection to the leader is lost: campaigns as soon as others may grant a vote. That moment
   * is no earlier than without the loss (safety rule 4).
   */
  void suspectLeader() {
    if (quiet) {
      quiet = false;
      replicaState.leaderFellSilent();
      electionDeadline =
          Math.max(replicaState.now(), replicaState.noVoteBefore())
              + replicaState.shortElectionTimeoutNanos();
    } else {
      electionDeadline =
          Math.min(
              electionDeadline,
              replicaState.noVoteBefore() + replicaState.shortElectionTimeoutNanos());
    }
  }

  /**
   * A candidate asks for a vote while this replica is quiescent. As far as this replica knows the
   * leader's node is up, so the leader counts as heard just now, and is asked for a heartbeat.
   * Otherwise a replica that lost only its own connection to the leader would be elected by the
   * quiescent ones (safety rule 6).
   */
  void wake() {
    if (quiet) {
      leaveQuiescence();
      replicaState.sendWhenHardStateSynced(new Wake(replicaState.to(leader), replicaState.term()));
    }
  }

  private void leaveQuiescence() {
    if (quiet) {
      quiet = false;
      replicaState.heardLeader();
      electionDeadline = replicaState.now() + replicaState.electionTimeoutNanos();
    }
  }

  void read(long token) {
    leaveQuiescence();
    if (leader != HardState.NOBODY) {
      replicaState.outbox.send(new ReadIndex(replicaState.to(leader), replicaState.term(), token));
    }
  }

  @Override
  public Role receive(Message message) {
    return switch (message) {
      case Message.FromLeader fromLeader -> {
        recordLeader(fromLeader);
        yield handle(fromLeader);
      }
      case Message.Election _, Message.ToLeader _ -> this;
    };
  }

  private Role handle(Message.FromLeader message) {
    switch (message) {
      case Append append -> append(append);
      case Heartbeat heartbeat -> {
        replicaState.commitTo(heartbeat.commit());
        answerHeartbeat(heartbeat.route().back(), heartbeat.round());
      }
      case Quiesce quiesce -> quiesce(quiesce);
      case Message.SnapshotChunk chunk -> replicaState.outbox.chunk(chunk);
      case Message.ReadIndexReply reply -> {
        learnCommit(reply.index()); // otherwise the read waits for the next heartbeat
        replicaState.outbox.readReady(reply.token(), reply.index());
      }
      case Message.ReadRefused reply -> replicaState.outbox.readRefused(reply.token());
      case Message.TimeoutNow _ -> {
        if (replicaState.isVoter() && !replicaState.isStateMissing) {
          return new Candidate(replicaState, Campaign.TRANSFER);
        }
      }
    }
    return this;
  }

  private void quiesce(Quiesce quiesce) {
    quiet =
        canServe()
            && replicaState.log.last().equals(quiesce.last())
            && replicaState.log.persisted() == quiesce.last().index();
    if (quiet) {
      replicaState.commitTo(quiesce.last().index());
      replicaState.sendWhenHardStateSynced(
          new QuiesceReply(quiesce.route().back(), replicaState.term(), quiesce.round()));
    } else {
      answerHeartbeat(quiesce.route().back(), quiesce.round());
    }
  }

  private void answerHeartbeat(Message.Route toLeader, long round) {
    replicaState.sendWhenHardStateSynced(
        canServe()
            ? new HeartbeatReply(toLeader, replicaState.term(), round)
            : new Message.StateMissing(
                toLeader,
                replicaState.term(),
                round,
                replicaState.isStateMissing && replicaState.wantsSnapshot));
  }

  private boolean canServe() {
    return !replicaState.isStateMissing && !replicaState.isCatchingUp;
  }

  /** A snapshot became the beginning of the log. */
  void matchedSnapshot(long index, Message.Route toLeader) {
    replicaState.outbox.sendAfterSync(new Appended(toLeader, replicaState.term(), index, 0));
  }

  private void recordLeader(Message.FromLeader fromLeader) {
    leader = fromLeader.route().from();
    quiet = false;
    replicaState.followsLeader();
    electionDeadline = replicaState.now() + replicaState.electionTimeoutNanos();
  }

  private void append(Append append) {
    RaftLog log = replicaState.log;
    if (!log.matches(append.previous())) {
      LogPosition hint =
          log.lastPossibleMatch(append.previous().index() - 1, append.previous().term());
      replicaState.sendWhenHardStateSynced(
          new AppendRejected(
              append.route().back(), replicaState.term(), append.previous(), hint, append.round()));
      return;
    }
    for (Entry entry : append.entries()) {
      replicaState.appendFromLeader(entry);
    }
    long match = append.previous().index() + append.entries().size();
    matched = Math.max(matched, match);
    learnCommit(append.commit());
    acknowledge(append, match);
  }

  private void learnCommit(long index) {
    leaderCommit = Math.max(leaderCommit, index);
    replicaState.commitTo(Math.min(leaderCommit, matched));
  }

  /**
   * Only synced entries count towards a majority, so the reply waits for the disk unless all are
   * synced already.
   */
  private void acknowledge(Append append, long match) {
    var appended = new Appended(append.route().back(), replicaState.term(), match, append.round());
    if (replicaState.log.persisted() >= match) {
      replicaState.sendWhenHardStateSynced(appended);
    } else {
      replicaState.outbox.sendAfterSync(appended);
    }
  }
}
