package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.TimeoutNow;
import java.util.Comparator;
import java.util.Map;

/**
 * A leadership transfer (thesis §3.10): the leader accepts no proposals, and sends TimeoutNow when
 * the target has the whole log.
 */
final class LeadershipTransfer {

  private final ReplicaState replicaState;
  private final Map<Long, FollowerProgress> peers;
  private final LeadershipRounds leadershipRounds;

  /** Replica id of the next leader, or {@link HardState#NOBODY} if no transfer is under way. */
  private long target = HardState.NOBODY;

  private long deadline;

  /**
   * Voters grant a transfer's candidate their vote even while a lease may last, so no lease may be
   * trusted for the rest of the term (safety rule 5).
   */
  private boolean leaseForfeited;

  /**
   * @param peers the leader's live map of its peers
   */
  LeadershipTransfer(
      ReplicaState replicaState,
      Map<Long, FollowerProgress> peers,
      LeadershipRounds leadershipRounds) {
    this.replicaState = replicaState;
    this.peers = peers;
    this.leadershipRounds = leadershipRounds;
  }

  boolean isUnderWay() {
    return target != HardState.NOBODY;
  }

  boolean hasForfeitedLease() {
    return leaseForfeited;
  }

  /**
   * The voter with the longest log among those that answered the latest confirmed round, or {@link
   * HardState#NOBODY} if there is none. Ties go to the current target, which may have been told to
   * campaign already: two candidates in one term may both lose.
   */
  long bestSuccessor() {
    return peers.entrySet().stream()
        .filter(peer -> replicaState.members().voters().contains(peer.getKey()))
        .filter(peer -> peer.getValue().hasState())
        .filter(peer -> peer.getValue().ackedRound() >= leadershipRounds.confirmed())
        .max(
            Comparator.comparingLong(
                    (Map.Entry<Long, FollowerProgress> peer) -> peer.getValue().match())
                .thenComparing(peer -> peer.getKey() == target))
        .map(Map.Entry::getKey)
        .orElse(HardState.NOBODY);
  }

  void begin(long to) {
    target = to;
    deadline =
        replicaState.now()
            + replicaState.roundTrips.timeoutTo(to, replicaState.options.electionMinNanos());
    leaseForfeited = true;
    sendTimeoutNowIfCaughtUp();
  }

  /** Gives the transfer up if the target hasn't become leader within an election timeout. */
  void tick() {
    if (isUnderWay() && replicaState.now() >= deadline) {
      target = HardState.NOBODY;
    }
  }

  /** Sends TimeoutNow if the target has the whole log by now. */
  void sendTimeoutNowIfCaughtUp() {
    FollowerProgress successor = peers.get(target);
    if (successor != null && successor.match() == replicaState.log.lastIndex()) {
      replicaState.outbox.send(new TimeoutNow(replicaState.to(target), replicaState.term()));
    }
  }
}
