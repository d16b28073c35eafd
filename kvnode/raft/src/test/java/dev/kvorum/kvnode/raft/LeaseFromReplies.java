package dev.kvorum.kvnode.raft;

import java.lang.reflect.Field;

/** Code of a mutant: the lease counts from the answer to a round, not from its sending. */
public final class LeaseFromReplies {

  private LeaseFromReplies() {}

  static LeadershipRounds.Confirmed confirm(
      LeadershipRounds leadershipRounds, long round, long nowNanos) {
    boolean news = round > leadershipRounds.confirmed();
    LeadershipRounds.Confirmed confirmed = leadershipRounds.confirm(round);
    if (news) {
      try {
        Field since = LeadershipRounds.class.getDeclaredField("confirmedSince");
        since.setAccessible(true);
        since.setLong(leadershipRounds, nowNanos);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("the mutant no longer fits", e);
      }
    }
    return confirmed;
  }
}
