package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Append;
import dev.kvorum.kvnode.raft.Message.AppendRejected;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Replicates the leader's log to its peers, with entries from memory or disk, and a snapshot if a
 * peer needs compacted entries (Raft §5.3, §7). The farther a peer is, the more appends may be in
 * flight to it (thesis §10.2.2).
 */
final class Replication {

  private final ReplicaState replicaState;
  private final LeadershipRounds leadershipRounds;
  private final Map<Long, FollowerProgress> peers = new TreeMap<>();

  Replication(ReplicaState replicaState, LeadershipRounds leadershipRounds) {
    this.replicaState = replicaState;
    this.leadershipRounds = leadershipRounds;
  }

  /** All members but this one, by replica id. */
  Map<Long, FollowerProgress> peers() {
    return peers;
  }

  void followMembership() {
    Membership members = replicaState.members();
    peers.keySet().removeIf(peer -> !members.contains(peer));
    for (var group : List.of(members.voters(), members.learners())) {
      for (long member : group) {
        if (member != replicaState.id) {
          peers.computeIfAbsent(member, _ -> newProgress());
        }
      }
    }
  }

  /** Sends the next append to each peer whose window has room. */
  void flush() {
    peers.forEach(this::sendNext);
  }

  void appended(FollowerProgress peer, long match) {
    peer.appended(match, replicaState.log.base().index());
    peer.updateCatchUp(replicaState.log.lastIndex(), replicaState.now());
  }

  /** Whether a peer answers and has the whole log except for entries in flight. */
  boolean isCaughtUp(long replicaId) {
    FollowerProgress peer = peers.get(replicaId);
    long recent =
        replicaState.now()
            - replicaState.roundTrips.timeoutTo(replicaId, replicaState.options.electionMinNanos());
    return peer != null
        && peer.hasState()
        && isHeard(peer)
        && peer.isUpToDate(replicaState.log.lastIndex(), recent);
  }

  /** Looks for the last position that both logs may share (Raft §5.3, end). */
  void stepBack(FollowerProgress peer, AppendRejected rejected) {
    if (!peer.expectsAnswerTo(rejected.previous().index())) {
      return;
    }
    LogPosition hint = rejected.hint();
    boolean behindLog = hint.index() <= replicaState.log.base().index();
    LogPosition meeting =
        behindLog ? hint : replicaState.log.lastPossibleMatch(hint.index(), hint.term());
    peer.rejected(meeting.index() + 1);
  }

  /** Messages in flight to a peer are lost, or its snapshot has ended: probes what the peer has. */
  void restart(FollowerProgress peer) {
    peer.restart(replicaState.log.base().index());
  }

  void checkTimeouts() {
    peers.forEach(this::checkTimeout);
  }

  /**
   * Sends small appends again if they have no answer in time. After large ones it sends an empty
   * append, which the peer acknowledges if they have arrived, and rejects if not. Otherwise a slow
   * link carries each append several times, and every copy delays the next answer further.
   */
  private void checkTimeout(long replicaId, FollowerProgress peer) {
    Inflights inflights = peer.inflights();
    long timeout = replicaState.roundTrips.timeoutTo(replicaId, replicaState.options.resendNanos());
    if (!inflights.waitsSince(replicaState.now() - timeout)) {
      return;
    }
    boolean isSmall = inflights.bytes() <= replicaState.options.resendBytesMax();
    if (isSmall || inflights.endIndex() < replicaState.log.base().index()) {
      peer.forgetInflights();
    } else {
      inflights.checked(replicaState.now());
      sendAppend(replicaId, replicaState.log.position(inflights.endIndex()), List.of());
    }
  }

  /** Sends a peer entries that were read from disk; none if the log was compacted past them. */
  void fetched(long replicaId, List<Entry> entries) {
    FollowerProgress peer = peers.get(replicaId);
    if (peer == null || !peer.awaitsEntries()) {
      return;
    }
    List<Entry> current = stillInLog(peer, entries);
    if (current.isEmpty()) {
      restart(peer);
    } else {
      send(replicaId, peer, current);
    }
  }

  /** Whether a peer has answered within the shortest election timeout. */
  boolean isHeard(FollowerProgress peer) {
    return peer.heardSince(replicaState.now() - replicaState.options.electionMinNanos());
  }

  /**
   * The entries that still match the log. They may not, if they were requested when this replica
   * led an earlier term, or if the disk still holds entries that were replaced in memory.
   */
  private List<Entry> stillInLog(FollowerProgress peer, List<Entry> entries) {
    boolean asked =
        !entries.isEmpty()
            && entries.getFirst().index() == peer.next()
            && peer.next() > replicaState.log.base().index();
    return asked
        ? entries.stream().takeWhile(entry -> replicaState.log.matches(entry.position())).toList()
        : List.of();
  }

  private FollowerProgress newProgress() {
    return new FollowerProgress(replicaState.log.lastIndex() + 1, replicaState.now());
  }

  private void sendNext(long replicaId, FollowerProgress peer) {
    boolean hasAll = peer.next() > replicaState.log.lastIndex() && !peer.isProbing();
    if (hasAll) {
      return;
    }
    int bytesMax = replicaState.options.appendBytesMax();
    if (!peer.maySend(MemberRoundTrips.window(replicaState.roundTrips.to(replicaId)), bytesMax)) {
      return;
    }
    if (peer.next() <= replicaState.log.base().index()) {
      sendSnapshot(replicaId, peer);
    } else if (replicaState.log.isCached(peer.next())) {
      send(
          replicaId,
          peer,
          replicaState.log.slice(peer.next(), replicaState.log.lastIndex(), bytesMax));
    } else {
      peer.awaitEntries();
      replicaState.outbox.fetch(new Effects.Fetch(replicaId, peer.next(), bytesMax));
    }
  }

  /** Only for a peer that answers: no snapshot is made for one that is down, however long. */
  private void sendSnapshot(long replicaId, FollowerProgress peer) {
    if (isHeard(peer) && peer.takesSnapshot()) {
      peer.awaitSnapshot();
      replicaState.outbox.snapshotTo(replicaId);
    }
  }

  private void send(long replicaId, FollowerProgress peer, List<Entry> entries) {
    LogPosition previous = replicaState.log.position(peer.next() - 1);
    int bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.sizeBytes();
    }
    peer.sent(previous.index() + entries.size(), bytes, replicaState.now());
    sendAppend(replicaId, previous, entries);
  }

  private void sendAppend(long replicaId, LogPosition previous, List<Entry> entries) {
    replicaState.outbox.send(
        new Append(
            replicaState.to(replicaId),
            replicaState.term(),
            previous,
            entries,
            replicaState.commit(),
            leadershipRounds.latest()));
  }
}
