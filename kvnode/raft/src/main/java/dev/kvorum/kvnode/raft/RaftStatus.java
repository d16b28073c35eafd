package dev.kvorum.kvnode.raft;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * The state of a replica at one moment, for operators, metrics and the driver.
 *
 * @param leader replica id of the leader of this term, or {@link HardState#NOBODY} while it is
 *     unknown
 * @param base index before the first entry of the log
 * @param match on the leader, the last index that each peer is known to have synced; empty on other
 *     replicas
 * @param committedEpoch epoch of the latest membership that is known to be committed; {@code
 *     members} may be a later one
 * @param caughtUp on the leader, the replicas that are caught up, itself included; only itself
 *     while the group is quiescent
 * @param withoutState this replica if it has lost its state, and on the leader the peers that have
 * @param quiet whether the group is quiescent: all members have the whole log and send no messages
 * @param heard on the leader, the peers that answered within the shortest election timeout
 * @param leadershipReason why this replica last became leader or stopped leading; empty if it has
 *     not led since it was opened
 * @param diskWaitNanos for how long the write to the disk that is under way has taken so far; 0 if
 *     there is none
 */
public record RaftStatus(
    RoleName role,
    long term,
    long leader,
    long base,
    long last,
    long persisted,
    long commit,
    long applied,
    Membership members,
    long committedEpoch,
    Map<Long, Long> match,
    Set<Long> heard,
    Set<Long> caughtUp,
    Set<Long> withoutState,
    boolean quiet,
    Optional<LeadershipReason> leadershipReason,
    long diskWaitNanos) {

  static RaftStatus of(ReplicaState replicaState, Role role, long applied) {
    Map<Long, Long> match = new TreeMap<>();
    Set<Long> heard = new TreeSet<>();
    Set<Long> caughtUp = new TreeSet<>();
    Set<Long> withoutState = new TreeSet<>();
    if (replicaState.isStateMissing) {
      withoutState.add(replicaState.id);
    }
    if (role instanceof Leader leader) {
      if (!replicaState.isStateMissing) {
        caughtUp.add(replicaState.id);
      }
      leader
          .peers()
          .forEach(
              (peer, followerProgress) -> {
                match.put(peer, followerProgress.match());
                if (leader.isHeard(followerProgress)) {
                  heard.add(peer);
                }
                if (!followerProgress.hasState()) {
                  withoutState.add(peer);
                }
                if (leader.isCaughtUp(peer)) {
                  caughtUp.add(peer);
                }
              });
    }
    return new RaftStatus(
        role.name(),
        replicaState.term(),
        role.leader(),
        replicaState.log.base().index(),
        replicaState.log.lastIndex(),
        replicaState.log.persisted(),
        replicaState.commit(),
        applied,
        replicaState.members(),
        replicaState.memberships.asOf(replicaState.commit()).epoch(),
        match,
        heard,
        caughtUp,
        withoutState,
        role.isQuiescent(),
        replicaState.leadershipReason(),
        replicaState.diskWaitNanos());
  }

  /** On the leader, the last index that a replica has synced, itself included; 0 if unknown. */
  public long matchOf(long replica) {
    return replica == leader ? persisted : match.getOrDefault(replica, 0L);
  }

  /** On the leader, whether a replica answered recently; true for the leader itself. */
  public boolean isHeard(long replica) {
    return replica == leader || heard.contains(replica);
  }

  /**
   * On the leader, how many voters may fail before no caught-up majority is left. In a quiescent
   * group all of them are caught up.
   */
  public int spareVoters(LongPredicate isRuledOut) {
    long ready =
        members.voters().stream()
            .filter(each -> (quiet || caughtUp.contains(each)) && !isRuledOut.test(each))
            .count();
    return Math.max(0, (int) ready - members.majority());
  }

  public boolean leads() {
    return role == RoleName.LEADER;
  }
}
