package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.Verdict;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that the state that a node's replicas have promised to others is on their disk after any
 * crash.
 */
public final class DurabilityChecker {

  private static final class Promises {
    private long term;
    private long votedFor = HardState.NOBODY;

    /** The highest index acknowledged in {@link #matchTerm}. */
    private long match;

    private long matchTerm;

    /** The highest index whose outcome a client may have seen. */
    private long applied;

    /** Whether the replica has promised nothing, as one that has only exchanged pre-votes. */
    boolean isEmpty() {
      return term == 0 && match == 0 && applied == 0;
    }

    /** How much of each snapshot has arrived, without a gap. */
    private final Map<Incoming, Long> arrived = new HashMap<>();
  }

  private record Incoming(long sender, Message.SnapshotId snapshot) {}

  private final Map<Long, Promises> byReplica = new HashMap<>();

  public void sent(Message message) {
    Promises promises = byReplica.computeIfAbsent(message.route().from(), _ -> new Promises());
    switch (message) {
      // These have a term that isn't the sender's yet, or promise nothing.
      case Message.PreVote _,
          Message.PreVoteReply _,
          Message.ReadIndex _,
          Message.CatchingUp _ -> {}
      case Message.SnapshotReply reply -> resumes(promises, reply);
      case Message.Vote vote -> vote(promises, vote.term(), vote.route().from());
      case Message.VoteReply reply -> {
        if (reply.verdict() == Verdict.GRANTED) {
          vote(promises, reply.term(), reply.route().to());
        } else {
          term(promises, reply.term());
        }
      }
      case Message.Appended appended -> {
        term(promises, appended.term());
        acknowledged(promises, appended);
      }
      case Message other -> term(promises, other.term());
    }
  }

  void applied(long replica, long index) {
    Promises promises = byReplica.computeIfAbsent(replica, _ -> new Promises());
    promises.applied = Math.max(promises.applied, index);
  }

  public void received(Message.SnapshotChunk chunk) {
    Promises promises = byReplica.computeIfAbsent(chunk.route().to(), _ -> new Promises());
    var incoming = new Incoming(chunk.route().from(), chunk.snapshot());
    long arrived = promises.arrived.getOrDefault(incoming, 0L);
    if (chunk.offset() <= arrived) {
      promises.arrived.put(incoming, Math.max(arrived, chunk.offset() + chunk.bytes().length));
    }
  }

  /** Checks a replica's log after a restart of its node. */
  public void check(long replica, Optional<RecoveredReplica> recovered) {
    Promises promises = byReplica.get(replica);
    if (promises == null || recovered.isEmpty() && promises.isEmpty()) {
      return;
    }
    SimFailure.check(recovered.isPresent(), "a replica that spoke is on its disk", replica);
    RecoveredReplica found = recovered.get();
    checkVote(promises, found);
    long term = found.hardState().term();
    SimFailure.check(
        found.lastIndex() >= promises.applied,
        "applied entries are on disk",
        replica,
        found.lastIndex(),
        promises.applied);
    if (term
        == promises
            .matchTerm) { // a leader of a later term may have truncated what was acknowledged
      SimFailure.check(
          found.lastIndex() >= promises.match,
          "acknowledged entries are on disk",
          replica,
          found.lastIndex(),
          promises.match);
    }
  }

  /** Checks a disk that may lack data: it must still have terms and votes (safety rule 12). */
  public void checkVotes(List<RecoveredReplica> recovered) {
    recovered.stream()
        .filter(found -> byReplica.containsKey(found.replica()))
        .forEach(found -> checkVote(byReplica.get(found.replica()), found));
  }

  private static void checkVote(Promises promises, RecoveredReplica found) {
    HardState state = found.hardState();
    SimFailure.check(
        state.term() >= promises.term,
        "the term on disk is as new as the term told",
        found.replica(),
        state.term(),
        promises.term);
    if (state.term() == promises.term && promises.votedFor != HardState.NOBODY) {
      SimFailure.check(
          state.votedFor() == promises.votedFor,
          "a vote is remembered",
          found.replica(),
          state,
          promises.votedFor);
    }
  }

  /** Forgets the replicas, as their disk is gone. */
  public void forget() {
    byReplica.clear();
  }

  /**
   * Checks that the receiver of a snapshot has everything before the offset that it asks for
   * (safety rule 14). A receiver that installs another snapshot only repeats an offset that it was
   * sent, to show that it is alive.
   */
  private static void resumes(Promises promises, Message.SnapshotReply reply) {
    long arrived =
        promises.arrived.getOrDefault(new Incoming(reply.route().to(), reply.snapshot()), 0L);
    SimFailure.check(
        reply.next() <= arrived, "a snapshot goes on from what has arrived of it", reply, arrived);
  }

  private static void vote(Promises promises, long term, long candidate) {
    term(promises, term);
    if (term == promises.term) {
      SimFailure.check(
          promises.votedFor == HardState.NOBODY || promises.votedFor == candidate,
          "one vote a term",
          term,
          promises.votedFor,
          candidate);
      promises.votedFor = candidate;
    }
  }

  private static void term(Promises promises, long term) {
    if (term > promises.term) {
      promises.term = term;
      promises.votedFor = HardState.NOBODY;
    }
  }

  private static void acknowledged(Promises promises, Message.Appended appended) {
    if (appended.term() > promises.matchTerm) {
      promises.matchTerm = appended.term();
      promises.match = 0;
    }
    if (appended.term() == promises.matchTerm) {
      promises.match = Math.max(promises.match, appended.match());
    }
  }
}
