package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.AppendRejected;
import dev.kvorum.kvnode.raft.Message.Appended;
import dev.kvorum.kvnode.raft.Message.Heartbeat;
import dev.kvorum.kvnode.raft.Message.Quiesce;
import dev.kvorum.kvnode.raft.Message.ReadIndexReply;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Appends, replicates and commits entries, and proves for reads that it still leads (Raft §5.3,
 * §5.4.2, §8; thesis §3.10, §6.4).
 */
final class Leader implements Role {

  private final ReplicaState replicaState;
  private final LeadershipRounds leadershipRounds;
  private final Replication replication;
  private final LeadershipTransfer leadershipTransfer;
  private final Quiescence quiescence;
  private final QuickestVoters quickestVoters;

  /** Index of the entry with which this leadership began. */
  private final long firstIndex;

  /** No command of an earlier leader comes after this index. */
  private final long lastEarlierCommand;

  private long nextHeartbeat;

  /** CheckQuorum ignores the silence before this time, for as long as this replica has stalled. */
  private long excusedUntil = Long.MIN_VALUE;

  Leader(ReplicaState replicaState) {
    this.replicaState = replicaState;
    leadershipRounds = new LeadershipRounds(replicaState.now());
    replication = new Replication(replicaState, leadershipRounds);
    leadershipTransfer =
        new LeadershipTransfer(replicaState, replication.peers(), leadershipRounds);
    quickestVoters = new QuickestVoters(replicaState, leadershipRounds, replication.peers());
    quiescence = new Quiescence(replicaState.options.quietAfterNanos(), replicaState.now());
    nextHeartbeat = replicaState.now();
    replication.followMembership();
    firstIndex = replicaState.log.lastIndex() + 1;
    lastEarlierCommand = replicaState.log.lastPossibleCommand();
    replicaState.append(Entry.noop(firstIndex, replicaState.term()));
  }

  @Override
  public RoleName name() {
    return RoleName.LEADER;
  }

  @Override
  public long leader() {
    return replicaState.id;
  }

  /**
   * A leader accepts nothing after its own removal. It steps down when that is committed and hears
   * from the group no more, so it would never learn the outcome of a later entry.
   */
  boolean acceptsProposals() {
    return !leadershipTransfer.isUnderWay()
        && !replicaState.isStateMissing
        && replicaState.isVoter();
  }

  LogPosition propose(EntryKind kind, byte[] data) {
    Invariant.check(acceptsProposals(), "no proposals while the leadership is ending");
    wake();
    var entry = new Entry(replicaState.log.lastIndex() + 1, replicaState.term(), kind, data);
    replicaState.append(entry);
    if (kind == EntryKind.MEMBERSHIP) {
      replication.followMembership();
    }
    return entry.position();
  }

  /** Whether an entry of its term is committed: only then it knows the commit index (Raft §8). */
  boolean hasCommittedInCurrentTerm() {
    return replicaState.log.termAt(replicaState.commit()) == replicaState.term();
  }

  /**
   * Whether a membership change may be proposed: one at a time, and only after an entry of the
   * current term is committed (thesis §4.1).
   */
  boolean mayChangeMembership() {
    return acceptsProposals()
        && hasCommittedInCurrentTerm()
        && replicaState.memberships.currentSince() <= replicaState.commit();
  }

  /**
   * Whether this replica is the only member and its applied state is the newest that any client or
   * replica can have seen, for as long as it leads with this membership.
   *
   * <ol>
   *   <li>No other replica leads, or can before this one leaves its term: the first entry of its
   *       term and the membership are committed, so every majority needs this replica's vote.
   *   <li>No other replica has applied more. A learner could, as it asks for the commit index. So
   *       learners count as members until the entry that removes them is applied; they get no later
   *       entry.
   *   <li>Clients only see applied entries.
   * </ol>
   */
  boolean isOnlyMemberWithAllApplied(long applied) {
    return peers().isEmpty()
        && replicaState.isVoter()
        && applied >= Math.max(firstIndex, replicaState.memberships.currentSince());
  }

  boolean hasAppliedEarlierCommands(long applied) {
    return applied >= lastEarlierCommand;
  }

  void read(long token) {
    wake();
    leadershipRounds.add(new LeadershipRounds.Read(replicaState.id, token));
  }

  /** Until this time no other replica can become leader; not after now if there is no lease. */
  long leaseUntil() {
    return leadershipTransfer.hasForfeitedLease() || isQuiescent() || !hasCommittedInCurrentTerm()
        ? replicaState.now()
        : leadershipRounds.confirmedSince() + replicaState.options.leaseNanos();
  }

  /** Whether no lease may be trusted any more, however long it was to last. */
  boolean hasForfeitedLease() {
    return leadershipTransfer.hasForfeitedLease() || isQuiescent();
  }

  @Override
  public long matchedByAll() {
    long least = Long.MAX_VALUE;
    for (FollowerProgress peer : replication.peers().values()) {
      least = Math.min(least, peer.match());
    }
    return least;
  }

  @Override
  public boolean isQuiescent() {
    return quiescence.hasBegun();
  }

  /** Notes activity. If the group was quiescent, all members get a heartbeat. */
  void wake() {
    boolean wasQuiescent = isQuiescent();
    quiescence.recordActivity(replicaState.now());
    if (wasQuiescent) {
      beginHeartbeatRound();
    }
  }

  /**
   * Begins a leadership transfer, which is given up if the target hasn't become leader within an
   * election timeout. Until then the target stays the same. Otherwise repeated or concurrent
   * requests could name several targets, which would campaign in the same term, and nobody would be
   * elected for an election timeout.
   */
  void transferTo(long target) {
    if (leadershipTransfer.isUnderWay()) {
      leadershipTransfer.sendTimeoutNowIfCaughtUp();
    } else if (target != replicaState.id && replicaState.members().voters().contains(target)) {
      wake();
      leadershipTransfer.begin(target);
    }
  }

  /** Like {@link #transferTo}, to the voter with the longest log. */
  void transferToBest() {
    transferTo(leadershipTransfer.bestSuccessor());
  }

  /**
   * Transfers leadership only to a voter that has synced more than this replica. Otherwise two
   * replicas with slow disks would pass leadership back and forth, and no proposal would be
   * accepted meanwhile.
   */
  private void transferToFasterDisk() {
    long best = leadershipTransfer.bestSuccessor();
    FollowerProgress successor = peers().get(best);
    if (successor != null && successor.match() > replicaState.log.persisted()) {
      transferTo(best);
    }
  }

  /** Messages in flight to a peer are lost, or its snapshot has ended: probes what the peer has. */
  void restart(long replicaId) {
    FollowerProgress peer = peers().get(replicaId);
    if (peer != null) {
      wake();
      replication.restart(peer);
    }
  }

  /** No snapshot for the peer is under way any more: if it still needs one, probes it again. */
  void snapshotEnded(long replicaId) {
    FollowerProgress peer = peers().get(replicaId);
    // A peer that restores the snapshot of a former leader is behind the log, and awaits nothing.
    if (peer != null && (peer.awaitsSnapshot() || peer.next() <= replicaState.log.base().index())) {
      restart(replicaId);
    }
  }

  /**
   * Must be called before this replica enters a later term. Its lease may still be in use, so it
   * grants no vote until that has ended. Otherwise the leader could step down for the later term of
   * a replica that nobody has elected yet, vote for it, and a read under the old lease would return
   * stale data beside the new leader.
   */
  void stepDown() {
    replicaState.leadershipChanges(
        leadershipTransfer.isUnderWay() ? LeadershipReason.TRANSFER : LeadershipReason.NEWER_TERM);
    if (!leadershipTransfer.hasForfeitedLease()) {
      replicaState.heardLeader();
    }
  }

  Map<Long, FollowerProgress> peers() {
    return replication.peers();
  }

  /** See {@link Replication#isHeard}. */
  boolean isHeard(FollowerProgress peer) {
    return replication.isHeard(peer);
  }

  /**
   * Whether a replica has the leader's log except for entries in flight. Such a learner can become
   * a voter without slowing the group down. A quiescent leader hears from nobody, so it counts only
   * itself as caught up.
   */
  boolean isCaughtUp(long replicaId) {
    return replicaId == replicaState.id
        ? !replicaState.isStateMissing
        : !isQuiescent() && replication.isCaughtUp(replicaId);
  }

  @Override
  public Role tick() {
    if (isQuiescent()) {
      return this;
    }
    if (replicaState.now() - silentSince() > replicaState.quorumTimeoutNanos() && !isOnlyVoter()) {
      replicaState.leadershipChanges(LeadershipReason.LOST_QUORUM);
      return new Follower(replicaState, HardState.NOBODY); // CheckQuorum (thesis §6.2)
    }
    leadershipTransfer.tick();
    if (replicaState.isStateMissing) {
      transferToBest();
    } else if (replicaState.diskIsSlow() && acceptsProposals()) {
      transferToFasterDisk();
    }
    replication.checkTimeouts();
    if (replicaState.now() >= nextHeartbeat) {
      beginHeartbeatRound();
    } else if (quickestVoters.areLate()) {
      quickestVoters.takeSubstitutes().forEach(this::sendHeartbeat);
    }
    return this;
  }

  @Override
  public void stalled(long nanos) {
    excusedUntil = silentSince() + nanos;
  }

  private long silentSince() {
    return Math.max(Math.max(leadershipRounds.confirmedSince(), quiescence.wokeAt()), excusedUntil);
  }

  private void beginHeartbeatRound() {
    nextHeartbeat = replicaState.now() + replicaState.options.heartbeatNanos();
    leadershipRounds.begin(replicaState.now());

    if (mayQuiesce()) {
      quiescence.ask(leadershipRounds.latest());
      broadcastQuiesce();
      quiescence.beginIfAgreed(peers().values()); // at once if there are no peers
    } else {
      quiescence.withdraw();
      peers().keySet().forEach(this::sendHeartbeat);
    }
    confirmRounds(); // needs no answer if this is the only voter
  }

  /** Whether the group is idle: all members have the whole log, synced and committed. */
  private boolean mayQuiesce() {
    long last = replicaState.log.lastIndex();
    return quiescence.isDue(replicaState.now())
        && acceptsProposals()
        && hasCommittedInCurrentTerm()
        && replicaState.commit() == last
        && replicaState.log.persisted() == last
        && !leadershipRounds.hasReads()
        && peers().values().stream().allMatch(peer -> peer.hasAll(last));
  }

  @Override
  public Role receive(Message message) {
    return switch (message) {
      case Message.ToLeader reply -> {
        FollowerProgress peer = peers().get(reply.route().from());
        yield peer == null ? refuse(reply) : handleReply(reply, peer);
      }
      case Message.FromLeader _ ->
          throw new Invariant.Broken("a term has one leader: " + message.route());
      case Message.Election _ -> this;
    };
  }

  /** Ignores a replica that is no member, but refuses its read, so that it doesn't wait. */
  private Role refuse(Message.ToLeader message) {
    if (message instanceof Message.ReadIndex read) {
      replicaState.outbox.send(
          new Message.ReadRefused(read.route().back(), replicaState.term(), read.token()));
    }
    return this;
  }

  private Role handleReply(Message.ToLeader reply, FollowerProgress peer) {
    switch (reply) {
      case Appended appended -> {
        replication.appended(peer, appended.match());
        acknowledged(peer, appended.round());
        leadershipTransfer.sendTimeoutNowIfCaughtUp();
        return advanceCommit();
      }
      case AppendRejected rejected -> {
        wake();
        acknowledged(peer, rejected.round());
        replication.stepBack(peer, rejected);
      }
      case Message.HeartbeatReply heard -> {
        peer.state(FollowerProgress.State.PRESENT);
        acknowledged(peer, heard.round());
      }
      case Message.StateMissing missing -> stateMissing(peer, missing);
      case Message.QuiesceReply agreed -> {
        acknowledged(peer, agreed.round());
        peer.quiesceAcked(agreed.round());
        if (mayQuiesce()) {
          quiescence.beginIfAgreed(peers().values());
        }
      }
      case Message.Wake _ -> wake();
      case Message.ReadIndex read -> {
        wake();
        serveFollowerRead(new LeadershipRounds.Read(read.route().from(), read.token()));
      }
      case Message.SnapshotReply _, Message.CatchingUp _ -> {} // handled by the driver
    }
    return this;
  }

  private void stateMissing(FollowerProgress peer, Message.StateMissing missing) {
    wake();
    peer.state(
        missing.wantsSnapshot()
            ? FollowerProgress.State.REQUESTED
            : FollowerProgress.State.MISSING);
    acknowledged(peer, missing.round());
    if (missing.wantsSnapshot()) {
      replicaState.outbox.snapshotTo(missing.route().from());
    }
  }

  /**
   * Answers a follower's read at once if the follower and this leader form a majority. Both were in
   * this term after the read had begun, so no other leader can have been elected before it: a round
   * would prove no more. It is not a round, so no lease counts from it.
   */
  private void serveFollowerRead(LeadershipRounds.Read read) {
    List<Long> both = List.of(replicaState.id, read.from());
    if (hasCommittedInCurrentTerm()
        && Quorum.tally(replicaState.members(), both, List.of()) == Quorum.Result.WON) {
      answer(read, replicaState.commit());
    } else {
      leadershipRounds.add(read);
    }
  }

  @Override
  public Role persisted() {
    return advanceCommit();
  }

  /** Starts a read round if reads wait, and sends the next appends, as far as windows have room. */
  void flush() {
    int window = MemberRoundTrips.window(replicaState.roundTrips.toMajority());
    if (leadershipRounds.wantsReadRound(window) && hasCommittedInCurrentTerm()) {
      leadershipRounds.beginReadRound(replicaState.now(), replicaState.commit());
      quickestVoters.choose().forEach(this::sendHeartbeat);
      confirmRounds();
    }
    replication.flush();
  }

  /** See {@link Replication#fetched}. */
  void fetched(long replicaId, List<Entry> entries) {
    replication.fetched(replicaId, entries);
  }

  private boolean isOnlyVoter() {
    return replicaState.members().majority() == 1 && replicaState.isVoter();
  }

  private void sendHeartbeat(long id) {
    long commit = Math.min(replicaState.commit(), Objects.requireNonNull(peers().get(id)).match());
    replicaState.outbox.send(
        new Heartbeat(replicaState.to(id), replicaState.term(), commit, leadershipRounds.latest()));
  }

  private void broadcastQuiesce() {
    peers()
        .keySet()
        .forEach(
            id ->
                replicaState.outbox.send(
                    new Quiesce(
                        replicaState.to(id),
                        replicaState.term(),
                        replicaState.log.last(),
                        leadershipRounds.latest())));
  }

  private void acknowledged(FollowerProgress peer, long round) {
    peer.ackedRound(round, replicaState.now());
    confirmRounds();
  }

  private void confirmRounds() {
    long confirmed =
        Quorum.reachedByMajority(
            replicaState.members().voters(),
            voter ->
                voter == replicaState.id
                    ? leadershipRounds.latest()
                    : Objects.requireNonNull(peers().get(voter)).ackedRound());
    if (confirmed > leadershipRounds.confirmed()) {
      quickestVoters.confirmed(confirmed);
    }
    LeadershipRounds.Confirmed done = leadershipRounds.confirm(confirmed);
    for (LeadershipRounds.Read read : done.reads()) {
      if (read.from() == replicaState.id) {
        replicaState.outbox.readReady(read.token(), done.index());
      } else {
        answer(read, done.index());
      }
    }
  }

  private void answer(LeadershipRounds.Read read, long index) {
    replicaState.outbox.send(
        new ReadIndexReply(replicaState.to(read.from()), replicaState.term(), read.token(), index));
  }

  /**
   * Only entries of the current term are committed by counting replicas; earlier entries are
   * committed with them (Raft §5.4.2).
   */
  private Role advanceCommit() {
    long index =
        Quorum.reachedByMajority(
            replicaState.members().voters(),
            voter ->
                voter == replicaState.id
                    ? replicaState.log.persisted()
                    : Objects.requireNonNull(peers().get(voter)).match());
    if (index > replicaState.commit() && replicaState.log.termAt(index) == replicaState.term()) {
      replicaState.commitTo(index);
    }
    boolean removed =
        !replicaState.isVoter() && replicaState.memberships.currentSince() <= replicaState.commit();
    return removed ? stepDownAfterRemoval() : this;
  }

  /**
   * Steps down after its own removal is committed (thesis §4.2.2). Tells the best successor to
   * campaign at once, which saves an election timeout. The lease ends here, so that campaign may
   * interrupt it.
   */
  private Role stepDownAfterRemoval() {
    long successor = leadershipTransfer.bestSuccessor();
    if (successor != HardState.NOBODY) {
      replicaState.outbox.send(
          new Message.TimeoutNow(replicaState.to(successor), replicaState.term()));
    }
    replicaState.leadershipChanges(LeadershipReason.REMOVED);
    return new Follower(replicaState, HardState.NOBODY);
  }
}
