package dev.kvorum.kvnode.raft;

import dev.kvorum.kvnode.raft.Message.Verdict;
import java.util.HashSet;
import java.util.Set;

/** The voters' answers in one election or PreVote phase. */
final class VoteTally {

  private final Set<Long> granted = new HashSet<>();
  private final Set<Long> refused = new HashSet<>();

  void count(long voter, Verdict verdict) {
    switch (verdict) {
      case GRANTED -> granted.add(voter);
      case REFUSED -> refused.add(voter);
    }
  }

  boolean isGrantedBy(long voter) {
    return granted.contains(voter);
  }

  boolean isMissing(long voter) {
    return !granted.contains(voter) && !refused.contains(voter);
  }

  Quorum.Result tally(Membership members) {
    return Quorum.tally(members, granted, refused);
  }
}
