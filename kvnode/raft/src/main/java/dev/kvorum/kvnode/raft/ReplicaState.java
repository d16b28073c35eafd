package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Route;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** The state of a replica that all roles share: identity, log, term and vote, members and clock. */
final class ReplicaState {

  final long shard;
  final long id;
  final RaftOptions options;
  final RaftLog log;
  final MembershipHistory memberships;
  final MemberRoundTrips roundTrips;
  final EffectsBuilder outbox = new EffectsBuilder();
  private final SplittableRandom random;

  private HardState hardState;

  /** The latest state that was passed to the disk, synced or not. */
  private HardState handedToDisk;

  /** The latest state that is synced. Messages that depend on a later one wait for the disk. */
  private HardState synced;

  /** Invariant: never falls. */
  private long commit;

  /**
   * Time of the last tick: never later than the sending of a message, never earlier than the
   * arrival of a received one.
   */
  private long now;

  private OptionalLong diskBusySince = OptionalLong.empty();

  private Optional<LeadershipReason> leadershipReason = Optional.empty();

  /** When this replica last heard a leader or led itself; its start, if neither was since. */
  private long ledAt;

  private long leaderlessNanos;
  private long followedInTerm;

  /** Whether the state machine has lost the state that the log follows. */
  boolean isStateMissing;

  /** Whether a snapshot may replace the missing state now. */
  boolean wantsSnapshot;

  /** Whether the state machine has yet to restore a snapshot, or to apply the entries after it. */
  boolean isCatchingUp;

  /**
   * This replica grants no vote before this time: a leader's lease may rely on it (safety rule 4).
   */
  private long noVoteBefore;

  ReplicaState(
      long shard,
      long id,
      RaftOptions options,
      RestoredState restoredState,
      StartOptions startOptions) {
    this.shard = shard;
    this.id = id;
    this.options = options;
    this.random = new SplittableRandom(startOptions.seed());
    this.now = startOptions.nowNanos();
    this.ledAt = startOptions.nowNanos();
    roundTrips = new MemberRoundTrips(id);
    log = new RaftLog(restoredState, options.cacheBytesMax());
    memberships =
        new MembershipHistory(
            restoredState.base().index(),
            restoredState.baseMembership(),
            restoredState.membershipEntries());
    hardState = restoredState.hardState();
    handedToDisk = hardState;
    synced = hardState;
    isStateMissing = restoredState.applied() < restoredState.base().index();
    commit = Math.max(restoredState.applied(), restoredState.base().index());
    noVoteBefore = startOptions.nowNanos() + (hasFollowedNobody() ? 0 : options.electionMinNanos());
  }

  /**
   * Whether this replica has never acknowledged a leader, not even before a restart. It answers a
   * leader only after the leader's term is synced, and every leader's term is above 0. So no lease
   * relies on a replica whose term is 0, and its vote needn't wait (safety rule 4). A disk that has
   * lost a term doesn't come back as this replica (safety rules 2 and 3).
   */
  private boolean hasFollowedNobody() {
    return synced.term() == 0;
  }

  Membership members() {
    return memberships.current();
  }

  boolean isVoter() {
    return members().voters().contains(id);
  }

  /**
   * Whether no other replica can lead. While the removal of the last other voter is not known to be
   * committed, that voter may lead and hold a lease that relies on this replica.
   */
  boolean isOnlyCommittedVoter() {
    return isOnlyVoter() && membersAreCommitted();
  }

  boolean isOnlyVoter() {
    return isVoter() && members().majority() == 1;
  }

  /**
   * Whether this replica is a voter, or was one before a membership change that is not known to be
   * committed. Otherwise a group could stay without a leader (thesis §4.2.2): a leader appends its
   * own removal and is disconnected before any other replica has that entry. Its log is the
   * longest, so nobody can win without its vote, and it would never campaign.
   */
  boolean mayCampaign() {
    return isVoter() || !membersAreCommitted() && memberships.before().voters().contains(id);
  }

  private boolean membersAreCommitted() {
    return memberships.currentSince() <= commit;
  }

  long term() {
    return hardState.term();
  }

  long votedFor() {
    return hardState.votedFor();
  }

  long now() {
    return now;
  }

  void tick(long nowNanos) {
    now = Math.max(now, nowNanos);
  }

  Route to(long replica) {
    return new Route(shard, id, replica);
  }

  /** A random wait of one election timeout (Raft §5.2). Replicas near a majority wait less. */
  long electionTimeoutNanos() {
    return MemberRoundTrips.timeout(randomTimeoutNanos(), roundTrips.toMajority());
  }

  /** How long a candidate waits for votes. */
  long voteTimeoutNanos() {
    return MemberRoundTrips.timeout(randomTimeoutNanos(), roundTrips.toAllVoters());
  }

  /** How long a leader goes on without answers of a majority. */
  long quorumTimeoutNanos() {
    return MemberRoundTrips.timeout(options.electionMaxNanos(), roundTrips.toAllVoters());
  }

  private long randomTimeoutNanos() {
    return random.nextLong(options.electionMinNanos(), options.electionMaxNanos());
  }

  /**
   * A short random wait, so that two replicas that lose their leader at the same moment don't
   * campaign at the same moment.
   */
  long shortElectionTimeoutNanos() {
    return random.nextLong((options.electionMaxNanos() - options.electionMinNanos()) / 4);
  }

  /**
   * Enters a later term, in which it has not voted. Acknowledgements of the earlier term that still
   * wait for the disk are dropped: the next leader may truncate their entries before they are
   * synced.
   */
  void advanceTerm(long term) {
    Invariant.check(term > term(), "terms never fall", term, term());
    hardState = new HardState(term, HardState.NOBODY);
    outbox.takeAfterSync();
  }

  /**
   * Appends an entry from the leader. An entry that the log already has changes nothing; one that
   * conflicts replaces the log from its index on (Raft §5.3).
   */
  void appendFromLeader(Entry entry) {
    if (log.matches(entry.position())) {
      return;
    }
    if (entry.index() <= log.lastIndex()) {
      Invariant.check(
          entry.index() > commit, "a committed entry is never replaced", entry.index(), commit);
      log.truncateFrom(entry.index());
      memberships.truncateFrom(entry.index());
    }
    append(entry);
  }

  void append(Entry entry) {
    log.append(entry);
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      memberships.add(entry.index(), MembershipCodec.decode(entry.data()));
    }
  }

  void voteFor(long candidate) {
    Invariant.check(
        votedFor() == HardState.NOBODY || votedFor() == candidate,
        "one vote a term",
        votedFor(),
        candidate);
    hardState = new HardState(term(), candidate);
  }

  boolean mayVoteFor(long candidate) {
    return votedFor() == HardState.NOBODY || votedFor() == candidate;
  }

  /** Notes contact with a leader, whose lease may rely on this replica for an election timeout. */
  void heardLeader() {
    noVoteBefore = Math.max(noVoteBefore, now + options.electionMinNanos());
    ledAt = now;
  }

  /** A message of this term's leader has come. The first one ends a time without a leader. */
  void followsLeader() {
    if (followedInTerm != term()) {
      followedInTerm = term();
      leaderlessNanos = now - ledAt;
    }
    heardLeader();
  }

  /** The node of a leader that sends no heartbeats was heard until about now. */
  void leaderFellSilent() {
    ledAt = Math.max(ledAt, now - options.electionMaxNanos());
  }

  long noVoteBefore() {
    return noVoteBefore;
  }

  boolean leaderMayHoldLease() {
    return now < noVoteBefore;
  }

  boolean hardStateIsSynced() {
    return synced.equals(hardState);
  }

  boolean hasHardStateToPersist() {
    return !handedToDisk.equals(hardState);
  }

  HardState takeHardStateToPersist() {
    handedToDisk = hardState;
    return hardState;
  }

  void markHardStateSynced() {
    synced = handedToDisk;
  }

  void diskIsBusy() {
    diskBusySince = OptionalLong.of(now);
  }

  void diskIsIdle() {
    diskBusySince = OptionalLong.empty();
  }

  boolean diskIsSlow() {
    return diskWaitNanos() > options.slowDiskNanos();
  }

  /** For how long the write that is under way has taken so far; 0 if there is none. */
  long diskWaitNanos() {
    return diskBusySince.isPresent() ? now - diskBusySince.getAsLong() : 0;
  }

  /** Notes why this replica becomes leader or stops leading. */
  void leadershipChanges(LeadershipReason why) {
    leadershipReason = Optional.of(why);
    leaderlessNanos = now - ledAt;
    ledAt = now;
  }

  /** For how long there was no leader before the present one, as far as this replica knows. */
  long leaderlessNanos() {
    return leaderlessNanos;
  }

  /** Why it last became leader or stopped leading; empty if it has not led since it was opened. */
  Optional<LeadershipReason> leadershipReason() {
    return leadershipReason;
  }

  long commit() {
    return commit;
  }

  void commitTo(long index) {
    Invariant.check(
        index <= log.lastIndex(), "only what the log holds is committed", index, log.lastIndex());
    commit = Math.max(commit, index);
  }

  /** Sends a message at once, or after the next sync if the term or vote is not synced yet. */
  void sendWhenHardStateSynced(Message message) {
    if (hardStateIsSynced()) {
      outbox.send(message);
    } else {
      outbox.sendAfterSync(message);
    }
  }
}
