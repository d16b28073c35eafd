package dev.kvorum.kvnode.raft;

import java.util.Optional;

/**
 * The leader's checks of a proposed membership (Raft thesis §4.1, §4.2.1; safety rules 15 and 16).
 */
final class MembershipChange {

  private final ReplicaState replicaState;
  private final Leader leader;

  MembershipChange(ReplicaState replicaState, Leader leader) {
    this.replicaState = replicaState;
    this.leader = leader;
  }

  /** The reason why this membership may not be proposed now; empty if it may. */
  Optional<String> refusal(Membership next) {
    Membership now = replicaState.members();
    if (!leader.mayChangeMembership()) {
      return Optional.of(
          "another change or a leadership transfer is under way, or this leader has committed"
              + " nothing yet");
    }
    if (next.epoch() <= now.epoch()) {
      return Optional.of("epoch %d is not above the log's %d".formatted(next.epoch(), now.epoch()));
    }
    if (!now.differsByOneVoterFrom(next)) {
      return Optional.of("members change one voter at a time");
    }
    if (next.voters().isEmpty()) {
      return Optional.of("a group needs a voter");
    }
    // Otherwise a voter is removed just after another one has lost its disk, and no majority is
    // left that could take the change back.
    if (next.voters().size() < now.voters().size() && !hearsMajorityOf(next)) {
      return Optional.of("a majority of the voters that would stay doesn't answer");
    }
    return next.voters().stream()
        .filter(voter -> !now.voters().contains(voter) && !leader.isCaughtUp(voter))
        .findFirst()
        .map("replica %d is not caught up, so it can't become a voter"::formatted);
  }

  private boolean hearsMajorityOf(Membership members) {
    return members.voters().stream().filter(this::isHeard).count() >= members.majority();
  }

  private boolean isHeard(long voter) {
    FollowerProgress peer = leader.peers().get(voter);
    return peer == null ? voter == replicaState.id : peer.hasState() && leader.isHeard(peer);
  }
}
