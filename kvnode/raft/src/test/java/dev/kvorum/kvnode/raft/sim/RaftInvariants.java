package dev.kvorum.kvnode.raft.sim;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.MembershipCodec;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftStatus;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Observes every event in a cluster and fails as soon as a property of Raft is violated (Raft
 * figure 3).
 */
final class RaftInvariants {

  private record Ballot(long voter, long term) {}

  private record Seen(Entry entry, long previousTerm) {}

  private record Place(long leaderTerm, long index) {}

  private final RaftCluster cluster;
  private final Map<Long, Long> leaderOfTerm = new HashMap<>();
  private final Map<Ballot, Long> votes = new HashMap<>();
  private final Map<LogPosition, Seen> entries = new HashMap<>();
  private final Map<Place, Long> leadersLogs = new HashMap<>();
  private final NavigableMap<Long, Entry> committed = new TreeMap<>();

  /** The highest commit index, by the time at which it was reached. */
  private final NavigableMap<Long, Long> commits = new TreeMap<>();

  private final Map<Long, RaftStatus> before = new HashMap<>();
  private final Map<Long, Long> readFloors = new HashMap<>();
  private Membership committedMembers = Membership.NONE;
  private long highestCommit;
  private long latestLeadership;
  private long reads;
  private long timesQuiescent;
  private long timesAlone;

  RaftInvariants(RaftCluster cluster) {
    this.cluster = cluster;
  }

  void check(boolean holds, String claim) {
    if (!holds) {
      throw new AssertionError(claim + ", at " + cluster.now() / RaftCluster.MILLI + " ms");
    }
  }

  private void check(boolean holds, String claim, Object... about) {
    if (!holds) {
      check(false, claim + " " + Arrays.toString(about));
    }
  }

  long highestCommit() {
    return highestCommit;
  }

  long readsAnswered() {
    return reads;
  }

  /** How often a group became quiescent. */
  long timesQuiescent() {
    return timesQuiescent;
  }

  /**
   * How often {@link RaftCore#isOnlyMemberWithAllApplied} held on a replica while others existed.
   */
  long timesAlone() {
    return timesAlone;
  }

  /** The committed entry at an index. */
  Entry committed(long index) {
    return committed.get(index);
  }

  private long lastCommitted() {
    return committed.isEmpty() ? 0 : committed.lastKey();
  }

  /** Sets the first membership of the group. */
  void founded(Membership members) {
    committedMembers = members;
    highestCommit = LogPosition.FOUNDING.index();
  }

  void started(RaftNode node) {
    before.put(node.id, node.status());
  }

  /** After every event: the holder of a lease has every committed entry (safety rule 5). */
  void checkLeases() {
    RaftNode holder = null;
    for (RaftNode node : cluster.nodes.values()) {
      if (node.holdsLease()) {
        check(holder == null, "two replicas hold a lease", node.id);
        check(node.status().commit() == highestCommit, "a lease outlived its leadership", node.id);
        holder = node;
      }
      if (node.isOnlyMemberWithAllApplied()) {
        nobodyHasMoreThan(node);
      }
    }
  }

  /** A read here without a round sees everything that any client may have seen. */
  private void nobodyHasMoreThan(RaftNode alone) {
    for (RaftNode other : cluster.nodes.values()) {
      timesAlone += other == alone ? 0 : 1;
      check(
          other.applied() <= alone.applied(),
          "a replica has applied more than the only member",
          alone.id,
          other.id);
    }
  }

  /** Checks a node after each of its turns. */
  void turned(RaftNode node) {
    RaftStatus now = node.status();
    RaftStatus earlier = before.put(node.id, now);
    check(now.commit() >= earlier.commit(), "the commit index fell", node.id);
    check(now.term() >= earlier.term(), "the term fell", node.id);
    if (now.leads()) {
      Long other = leaderOfTerm.putIfAbsent(now.term(), node.id);
      check(
          other == null || other == node.id, "two leaders of one term", now.term(), other, node.id);
      if (now.term() > latestLeadership) { // an older one that is noticed late may lack entries
        latestLeadership = now.term();
        hasAllCommitted(node);
      }
    }
    if (now.quiet() && now.leads() && !earlier.quiet()) {
      timesQuiescent++;
      everybodyHasAll(now);
    }
    if (now.leads() || earlier.leads()) { // it may have committed its own removal
      if (now.commit() > highestCommit) {
        highestCommit = now.commit();
        commits.put(cluster.now(), highestCommit);
      }
    }
    check(now.committedEpoch() >= earlier.committedEpoch(), "the epoch fell", node.id);
    check(now.members().epoch() >= now.committedEpoch(), "an older epoch holds", node.id);
    if (now.leads() && earlier.leads() && !now.members().equals(earlier.members())) {
      promoted(earlier.members(), now.members());
    }
    check(now.commit() <= highestCommit, "a follower knows of a commit before any leader", node.id);
  }

  /** All members agreed to quiescence: each has the whole log on its disk (safety rule 6). */
  private void everybodyHasAll(RaftStatus leader) {
    check(leader.commit() == leader.last(), "rest before all is committed", leader);
    for (long member : leader.members().all()) {
      long last = cluster.node(member).disk.lastIndex();
      check(last >= leader.last(), "rest while one lags", leader, member, last);
    }
  }

  /** Leader completeness (Raft §5.4.3): its log was synced when it requested votes. */
  private void hasAllCommitted(RaftNode node) {
    check(node.disk.lastIndex() >= lastCommitted(), "a leader lacks committed entries", node.id);
    for (long index = node.disk.base().position().index() + 1; index <= lastCommitted(); index++) {
      check(
          node.disk.termAt(index).orElseThrow() == committed(index).term(),
          "a leader has another entry than the committed one",
          node.id,
          index);
    }
  }

  void sent(Message message) {
    RaftDisk disk = cluster.node(message.route().from()).disk;
    long from = message.route().from();
    HardState state = disk.hardState();
    switch (message) {
      case Message.Vote vote ->
          check(
              state.equals(new HardState(vote.term(), from)) || state.term() > vote.term(),
              "a vote is asked for before the own one is synced",
              message,
              state);
      case Message.VoteReply reply when reply.verdict() == Message.Verdict.GRANTED ->
          check(
              state.equals(new HardState(reply.term(), reply.route().to())),
              "a vote leaves before it is synced",
              message,
              state);
      case Message.Append append -> sent(append);
      case Message.Appended appended -> acknowledged(appended, disk);
      case Message.HeartbeatReply reply ->
          check(state.term() >= reply.term(), "an unsynced term is spoken of", reply);
      default -> {}
    }
  }

  private void sent(Message.Append append) {
    LogPosition previous = append.previous();
    note(append.term(), previous);
    for (Entry entry : append.entries()) {
      matches(entry, previous);
      previous = entry.position();
      note(append.term(), previous);
    }
  }

  private void note(long leaderTerm, LogPosition logPosition) {
    Long earlier =
        leadersLogs.putIfAbsent(new Place(leaderTerm, logPosition.index()), logPosition.term());
    check(
        earlier == null || earlier == logPosition.term(),
        "a leader changed its log",
        leaderTerm,
        logPosition);
  }

  private void acknowledged(Message.Appended appended, RaftDisk disk) {
    check(disk.hardState().term() >= appended.term(), "an unsynced term is spoken of", appended);
    long match = appended.match();
    check(disk.lastIndex() >= match, "acknowledged before it was synced", appended);
    Long term = leadersLogs.get(new Place(appended.term(), match));
    boolean visible = term != null && match >= disk.base().position().index();
    check(
        !visible || disk.termAt(match).orElseThrow() == term,
        "acknowledged what is not on disk",
        appended,
        disk.termAt(match));
  }

  /** Log matching (Raft §5.3): one position, one entry, one predecessor. */
  private void matches(Entry entry, LogPosition previous) {
    check(entry.index() == previous.index() + 1, "entries follow each other", entry);
    Seen seen = entries.putIfAbsent(entry.position(), new Seen(entry, previous.term()));
    check(
        seen == null || same(seen.entry(), entry) && seen.previousTerm() == previous.term(),
        "two logs differ before a position they share",
        entry);
  }

  private static boolean same(Entry one, Entry other) {
    return one.kind() == other.kind()
        && one.term() == other.term()
        && Arrays.equals(one.data(), other.data());
  }

  /** After a write of a node: it has one vote per term, for ever. */
  void onDisk(RaftNode node) {
    HardState state = node.disk.hardState();
    if (state.votedFor() != HardState.NOBODY) {
      Long earlier = votes.putIfAbsent(new Ballot(node.id, state.term()), state.votedFor());
      check(
          earlier == null || earlier == state.votedFor(), "two votes in one term", node.id, state);
    }
  }

  /** State machine safety (Raft §5.4.3). */
  void applies(RaftNode node, Entry entry) {
    boolean isNew = entry.index() > lastCommitted();
    check(
        !isNew || committed.isEmpty() || entry.index() == lastCommitted() + 1,
        "applied with a gap",
        node.id,
        entry);
    if (isNew) {
      committed.put(entry.index(), entry);
      if (entry.kind() == EntryKind.MEMBERSHIP) {
        follow(MembershipCodec.decode(entry.data()));
      }
    }
    check(same(committed(entry.index()), entry), "two state machines differ", node.id, entry);
    check(node.disk.lastIndex() >= entry.index(), "applied before it was synced", node.id, entry);
  }

  /** Majorities of two memberships that follow each other meet (Raft thesis §4.1). */
  private void follow(Membership next) {
    check(next.differsByOneVoterFrom(committedMembers), "two voters at once", next);
    check(next.epoch() > committedMembers.epoch(), "an epoch comes twice", next);
    committedMembers = next;
  }

  /**
   * A new voter is caught up (Raft thesis §4.2.1): its disk has every entry that was committed a
   * while ago.
   */
  private void promoted(Membership before, Membership now) {
    long recent = cluster.now() - 2 * cluster.options.electionMinNanos();
    Map.Entry<Long, Long> commit = commits.floorEntry(recent);
    for (long voter : now.voters()) {
      long last = cluster.node(voter).disk.lastIndex();
      long least = commit == null ? 0 : commit.getValue();
      check(before.voters().contains(voter) || last >= least, "an early vote", voter, last, least);
    }
  }

  /** A snapshot contains only committed entries. */
  void isCommitted(LogPosition logPosition) {
    check(
        logPosition.equals(LogPosition.FOUNDING)
            || committed(logPosition.index()).position().equals(logPosition),
        "a snapshot of another history",
        logPosition);
  }

  void readBegins(long token) {
    readFloors.put(token, highestCommit);
  }

  /** A read sees everything that was committed when it began (Raft §8). */
  void readAnswered(long token, long index) {
    check(index >= readFloors.get(token), "a stale read", token, index, readFloors.get(token));
    reads++;
  }
}
