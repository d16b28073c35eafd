package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Effects.IndexRange;
import dev.kvorum.kvnode.raft.Effects.Persist;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * One replica of one Raft group: calls in, {@link Effects} out. It has no thread, clock, file or
 * socket; its driver calls it from one thread at a time. The package documentation holds the
 * contract between the two.
 */
public final class RaftCore {

  private final ReplicaState replicaState;
  private final VotingRules votingRules;
  private Role role;

  private boolean persistUnderWay;
  private Optional<SnapshotMark> snapshotToPersist = Optional.empty();
  private Optional<SnapshotMark> snapshotUnderWay = Optional.empty();

  /** Invariant: handedToApply <= persisted and handedToApply <= committed. */
  private long handedToApply;

  private long applied;

  /**
   * @param shard the group's number, for messages
   * @param id this replica's id
   */
  public RaftCore(
      long shard,
      long id,
      RaftOptions options,
      RestoredState restoredState,
      StartOptions startOptions) {
    replicaState = new ReplicaState(shard, id, options, restoredState, startOptions);
    votingRules = new VotingRules(replicaState);
    role =
        switch (startOptions.firstCampaign()) {
          case AFTER_TIMEOUT -> new Follower(replicaState, HardState.NOBODY);
          case IMMEDIATE -> Follower.campaigningAtOnce(replicaState);
        };
    handedToApply = replicaState.commit();
    applied = replicaState.commit();
  }

  /**
   * Advances the clock. The driver reads the time <i>after</i> it takes a turn's messages from
   * their queue, and calls this before it passes them to {@link #receive}. A message is then never
   * older than it seems, which leases rely on.
   */
  public void tick(long nowNanos) {
    replicaState.tick(nowNanos);
    role = role.tick();
  }

  /**
   * The driver could not send or receive for so long since the last {@link #tick}. That time isn't
   * the others' silence, so the election timer and CheckQuorum leave it out. Otherwise a stall of a
   * disk that the nodes share ends every leadership. Leases and their promises run on.
   */
  public void stalled(long nanos) {
    role.stalled(nanos);
  }

  /**
   * @throws Contradiction if the message proves that a disk has gone back
   */
  public void receive(Message message) {
    if (message.route().to() != replicaState.id) {
      return; // addressed to a replica that this node held earlier (safety rule 2)
    }
    if (message instanceof Message.FromLeader fromLeader && message.term() >= term()) {
      Contradiction.check(fromLeader, replicaState, leader());
    }
    switch (message) {
      case Message.PreVote request -> {
        wake();
        votingRules.answer(request, role);
      }
      case Message.PreVoteReply reply -> receivePreVoteReply(reply);
      case Message.Vote request -> {
        wake();
        receiveVote(request);
      }
      case Message.VoteReply _, Message.FromLeader _, Message.ToLeader _ -> {
        if (message.term() > replicaState.term()) {
          follow(message);
        }
        if (message.term() == replicaState.term()) {
          role = role.receive(message);
        } else {
          answerStale(message);
        }
      }
    }
  }

  /**
   * Whether {@link #propose} may be called: this replica leads, and is not about to give that up.
   */
  public boolean acceptsProposals() {
    return role instanceof Leader leader && leader.acceptsProposals();
  }

  /**
   * Appends a command to the log of a leader that accepts proposals. It is committed when {@link
   * Effects#apply} reaches its position.
   */
  public LogPosition propose(byte[] command) {
    return leading().propose(EntryKind.COMMAND, command);
  }

  /** Marks entries up to an index as committed: this replica applied them before a restart. */
  public void markCommitted(long index) {
    replicaState.commitTo(Math.min(index, replicaState.log.persisted()));
  }

  /**
   * Another replica has applied an entry, so it is committed. Raises the commit index if the log
   * here has the entry.
   *
   * @return whether the log here has the entry and it is yet to be applied
   */
  public boolean markCommitted(LogPosition entry) {
    boolean isDue =
        hasState()
            && entry.index() > applied
            && entry.index() <= replicaState.log.persisted()
            && replicaState.log.matches(entry);
    if (isDue) {
      replicaState.commitTo(entry.index());
    }
    return isDue;
  }

  /** Like {@link #propose}, for a command about the shard itself, such as its key range. */
  public LogPosition proposeForShard(byte[] command) {
    return leading().propose(EntryKind.SHARD, command);
  }

  /**
   * The reason why the membership can't change to this one now; empty if {@link #changeMembership}
   * would accept it.
   */
  public Optional<String> refusal(Membership next) {
    return role instanceof Leader leader
        ? new MembershipChange(replicaState, leader).refusal(next)
        : Optional.of("only a leader changes members");
  }

  /**
   * Proposes the next membership (single-server change, Raft thesis §4.1), for which there must be
   * no {@link #refusal}: the current membership is committed, the next one has a later epoch and
   * adds or removes one voter at most, and a new voter is caught up.
   */
  public LogPosition changeMembership(Membership next) {
    refusal(next)
        .ifPresent(
            why -> {
              throw new Invariant.Broken("the next members may be proposed: " + why);
            });
    return leading().propose(EntryKind.MEMBERSHIP, MembershipCodec.encode(next));
  }

  /**
   * Whether this replica leads and the other one is caught up; the leader itself always is. The
   * caller must keep the group awake ({@link #keepAwake}): a quiescent leader hears from nobody.
   */
  public boolean isCaughtUp(long replicaId) {
    return role instanceof Leader leader && leader.isCaughtUp(replicaId);
  }

  /**
   * Keeps the group from quiescence while a change is planned: a quiescent leader wakes it and
   * finds out which members are up.
   */
  public void keepAwake() {
    if (role instanceof Leader leader) {
      leader.wake();
    }
  }

  /**
   * Requests a read index (Raft thesis §6.4). The request is dropped if no leader is known or
   * leadership changes, so the driver must repeat it.
   *
   * @param token comes back in {@link Effects.ReadReady}, sometimes twice. It may be repeated for
   *     the same reads, but never reused for others, not even after a restart: otherwise a late
   *     answer to an earlier read would be taken for the answer to a later one
   */
  public void read(long token) {
    switch (role) {
      case Leader leader -> leader.read(token);
      case Follower follower -> follower.read(token);
      case PreCandidate _, Candidate _ -> {}
    }
  }

  /** How many requests for a read index are worth having in flight at a time. */
  public int readWindow() {
    return MemberRoundTrips.window(readRoundTripNanos());
  }

  /** A timeout for a read index from nearby members, lengthened by the distance to them. */
  public long readTimeoutNanos(long nearbyNanos) {
    return MemberRoundTrips.timeout(nearbyNanos, readRoundTripNanos());
  }

  private long readRoundTripNanos() {
    return leads() ? replicaState.roundTrips.toMajority() : replicaState.roundTrips.to(leader());
  }

  /** Sets the network's round trips to the other members, by replica id; 0 for unknown ones. */
  public void setRoundTrips(LongUnaryOperator nanos) {
    replicaState.roundTrips.update(replicaState.members(), nanos);
  }

  /**
   * Whether a read needs no read index: this replica leads, is the group's only member, and has
   * applied every entry that other members took part in. The answer holds until the next call;
   * readers that rely on it must learn that it no longer holds before the {@link Effects} of that
   * call are carried out.
   */
  public boolean isOnlyMemberWithAllApplied() {
    return role instanceof Leader leader && leader.isOnlyMemberWithAllApplied(applied);
  }

  /** Whether this replica leads, and has applied all commands of the leaders before it. */
  public boolean leadsWithEarlierCommandsApplied() {
    return role instanceof Leader leader && leader.hasAppliedEarlierCommands(applied);
  }

  /** Begins a leadership transfer to a voter; does nothing if this replica does not lead. */
  public void transferLeadership(long to) {
    if (role instanceof Leader leader) {
      leader.transferTo(to);
    }
  }

  /**
   * Transfers leadership to the voter with the longest log. Repeated calls continue a transfer that
   * is under way.
   */
  public void transferLeadership() {
    if (role instanceof Leader leader) {
      leader.transferToBest();
    }
  }

  /**
   * The connection to a replica's node was lost, and with it all messages in flight. A leader
   * probes that replica again; a follower of it may campaign early.
   */
  public void disconnected(long peer) {
    switch (role) {
      case Leader leader -> leader.restart(peer);
      case Follower follower -> {
        if (follower.leader() == peer) {
          follower.suspectLeader();
        }
      }
      case PreCandidate _, Candidate _ -> {}
    }
  }

  /**
   * Whether the group is quiescent (safety rule 6): no tick is needed until the next call. The
   * driver must then watch the nodes of the other members, and call {@link #disconnected} for a
   * node that is silent or has restarted.
   */
  public boolean isQuiescent() {
    return role.isQuiescent();
  }

  /** Delivers entries for {@link Effects#fetches}; empty if the log was compacted past them. */
  public void fetched(Effects.Fetch fetch, List<Entry> entries) {
    if (role instanceof Leader leader) {
      leader.fetched(fetch.replica(), entries);
    }
  }

  /**
   * A peer has installed its snapshot, or the transfer has failed. If the peer is still behind the
   * log, which may have been compacted meanwhile, the leader probes it again.
   */
  public void snapshotEnded(long peer) {
    if (role instanceof Leader leader) {
      leader.snapshotEnded(peer);
    }
  }

  /**
   * False from a start without the state that the log follows, until a snapshot has arrived.
   * Meanwhile the replica votes and takes entries, but applies none (safety rule D1).
   */
  public boolean hasState() {
    return !replicaState.isStateMissing;
  }

  /** Sets whether a replica without state asks its leader for a snapshot. */
  public void setWantsSnapshot(boolean wants) {
    replicaState.wantsSnapshot = wants;
  }

  /**
   * Sets whether this replica has yet to restore a snapshot, or to apply the entries that have
   * gathered meanwhile. Its leader counts it as one without state, and so not as caught up.
   */
  public void setCatchingUp(boolean isCatchingUp) {
    replicaState.isCatchingUp = isCatchingUp;
  }

  /** Whether a snapshot at this index has something that log and state machine here lack. */
  public boolean needsSnapshotAt(long index) {
    return hasState() ? index > replicaState.commit() : index >= replicaState.log.base().index();
  }

  /**
   * A snapshot from the leader is complete and durable here. It becomes the beginning of the log if
   * {@link #needsSnapshotAt} its index.
   */
  public SnapshotVerdict snapshotReceived(SnapshotMark mark, Message.SnapshotChunk last) {
    boolean wanted = needsSnapshotAt(mark.position().index());
    if (wanted) {
      replicaState.isStateMissing = false;
      replicaState.log.resetTo(mark.position());
      replicaState.memberships.beginAt(mark.position().index(), mark.membership());
      replicaState.memberships.truncateFrom(
          replicaState.log.lastIndex() + 1); // unless the log has kept what follows
      replicaState.commitTo(mark.position().index());
      handedToApply = mark.position().index();
      snapshotToPersist = Optional.of(mark);
    }
    if (role instanceof Follower follower && last.term() == replicaState.term()) {
      follower.matchedSnapshot(mark.position().index(), last.route().back());
    }
    return wanted ? SnapshotVerdict.INSTALLED : SnapshotVerdict.OUTRUN;
  }

  /** The outcome of a received snapshot. */
  public enum SnapshotVerdict {
    /** The state machine is to be restored from it. */
    INSTALLED,
    /** The commit index had already reached it. */
    OUTRUN
  }

  /** The {@link Persist} under way is on disk; {@code end} is the one it named (safety rule 11). */
  public void persisted(LogPosition end) {
    Invariant.check(persistUnderWay, "only what was asked for is persisted");
    persistUnderWay = false;
    replicaState.diskIsIdle();
    replicaState.markHardStateSynced();
    // Entries written after the snapshot may have been replaced since; the snapshot itself is on
    // disk.
    snapshotUnderWay.ifPresent(mark -> replicaState.log.persistedTo(mark.position()));
    replicaState.log.persistedTo(end);
    role = role.persisted();
  }

  /** The state machine has applied everything up to here. */
  public void applied(long index) {
    Invariant.check(
        index <= handedToApply, "only what was handed out is applied", index, handedToApply);
    applied = Math.max(applied, index);
    replicaState.log.trimCache(applied, role.matchedByAll());
  }

  /**
   * Drops log entries that the state machine holds durably. The log on disk must record the
   * returned mark as its beginning, after the {@link Persist} that is under way.
   */
  public SnapshotMark compact(long upTo) {
    Invariant.check(upTo <= applied, "only applied entries are compacted", upTo, applied);
    Invariant.check(upTo <= replicaState.log.persisted(), "only persisted entries are compacted");
    Invariant.check(
        upTo >= replicaState.log.base().index(), "compacted entries are not compacted again");
    LogPosition logPosition = replicaState.log.position(upTo);
    replicaState.log.compactTo(logPosition);
    replicaState.memberships.compactTo(upTo);
    // A snapshot that still waits for the disk would move the beginning of the log on disk back.
    snapshotToPersist = snapshotToPersist.filter(mark -> mark.position().index() > upTo);
    return new SnapshotMark(logPosition, replicaState.memberships.asOf(upTo));
  }

  /** Takes everything that the driver has to do now. */
  public Effects effects() {
    if (role instanceof Leader leader) {
      leader.flush();
    }
    Optional<Persist> persist = persistUnderWay ? Optional.empty() : nextPersist();
    return replicaState.outbox.take(persist, nextApply());
  }

  /** Cached entries from the beginning of a range; empty if that is no longer in memory. */
  public List<Entry> cached(IndexRange range, int bytesMax) {
    return replicaState.log.isCached(range.first())
        ? replicaState.log.slice(range.first(), range.last(), bytesMax)
        : List.of();
  }

  /**
   * Evicts entries that every member has, and others that are on disk while the cache is above
   * {@code bytesMax}; {@link #cached} doesn't find them then. Returns the bytes in memory.
   */
  public long trimCache(int bytesMax) {
    replicaState.log.trimCache(applied, role.matchedByAll());
    return replicaState.log.trimPersisted(bytesMax);
  }

  public long term() {
    return replicaState.term();
  }

  /** Replica id of the leader of this term as far as known, or {@link HardState#NOBODY}. */
  public long leader() {
    return role.leader();
  }

  public boolean leads() {
    return role instanceof Leader;
  }

  /** While a leader is known: for how long there was none before, as far as this replica knows. */
  public long leaderlessNanos() {
    return replicaState.leaderlessNanos();
  }

  public LogPosition lastPosition() {
    return replicaState.log.last();
  }

  public long commit() {
    return replicaState.commit();
  }

  public long applied() {
    return applied;
  }

  /** The applied position and the members as of there, which identify a snapshot taken now. */
  public SnapshotMark appliedMark() {
    return new SnapshotMark(
        replicaState.log.position(applied), replicaState.memberships.asOf(applied));
  }

  public RaftStatus status() {
    return RaftStatus.of(replicaState, role, applied);
  }

  /**
   * The monotonic time in nanoseconds until which no other replica can lead; not after now if there
   * is no lease.
   */
  public long leaseUntilNanos() {
    return role instanceof Leader leader ? leader.leaseUntil() : replicaState.now();
  }

  /**
   * The term of the lease that {@link #leaseUntilNanos} returns, or 0 if no lease may be trusted
   * any more, however long it was to last.
   */
  public long leaseTerm() {
    return role instanceof Leader leader && !leader.hasForfeitedLease() ? replicaState.term() : 0;
  }

  private void wake() {
    switch (role) {
      case Leader leader -> leader.wake();
      case Follower follower -> follower.wake();
      case PreCandidate _, Candidate _ -> {}
    }
  }

  private Leader leading() {
    if (role instanceof Leader leader) {
      return leader;
    }
    throw new Invariant.Broken("only a leader proposes");
  }

  private void receivePreVoteReply(Message.PreVoteReply reply) {
    boolean granted = reply.verdict() == Message.Verdict.GRANTED;
    if (!granted && reply.term() > replicaState.term()) {
      follow(reply);
    } else if (role instanceof PreCandidate
        && reply.term() == replicaState.term() + (granted ? 1 : 0)) {
      role = role.receive(reply);
    }
  }

  private void receiveVote(Message.Vote request) {
    if (request.term() > replicaState.term()) {
      if (votingRules.ignores(request, role)) {
        return;
      }
      follow(request);
    }
    if (request.term() == replicaState.term()) {
      votingRules.answer(request, role);
    } else {
      answerStale(request);
    }
  }

  private void follow(Message message) {
    if (role instanceof Leader leader) {
      leader.stepDown();
    }
    replicaState.advanceTerm(message.term());
    role = new Follower(replicaState, HardState.NOBODY);
  }

  /** Tells a leader or candidate of an earlier term the current one, so that it steps down. */
  private void answerStale(Message message) {
    switch (message) {
      case Message.FromLeader _ ->
          replicaState.sendWhenHardStateSynced(
              new Message.HeartbeatReply(message.route().back(), replicaState.term(), 0));
      case Message.Vote _ ->
          replicaState.sendWhenHardStateSynced(
              new Message.VoteReply(
                  message.route().back(), replicaState.term(), Message.Verdict.REFUSED));
      case Message.PreVote _, Message.PreVoteReply _, Message.VoteReply _, Message.ToLeader _ -> {}
    }
  }

  private Optional<Persist> nextPersist() {
    Optional<HardState> hardState =
        replicaState.hasHardStateToPersist()
            ? Optional.of(replicaState.takeHardStateToPersist())
            : Optional.empty();
    List<Entry> entries = replicaState.log.unpersisted();
    List<Message> waiting = replicaState.outbox.takeAfterSync();
    if (hardState.isEmpty() && entries.isEmpty() && snapshotToPersist.isEmpty()) {
      waiting.forEach(replicaState.outbox::send);
      return Optional.empty();
    }
    var persist =
        new Persist(snapshotToPersist, hardState, entries, waiting, replicaState.log.last());
    snapshotUnderWay = snapshotToPersist;
    snapshotToPersist = Optional.empty();
    persistUnderWay = true;
    replicaState.diskIsBusy();
    return Optional.of(persist);
  }

  private Optional<IndexRange> nextApply() {
    long upTo = Math.min(replicaState.commit(), replicaState.log.persisted());
    if (upTo <= handedToApply || !hasState()) {
      return Optional.empty();
    }
    var range = new IndexRange(handedToApply + 1, upTo);
    handedToApply = upTo;
    return Optional.of(range);
  }
}
