package dev.kvorum.kvnode.raft;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.LongUnaryOperator;

/** Majority arithmetic. */
final class Quorum {

  private Quorum() {}

  /**
   * The largest value that a majority of voters has reached. For match indexes it is the index that
   * may be committed (Raft §5.3, §5.4), for acknowledged rounds the latest one that proves
   * leadership.
   */
  static long reachedByMajority(Collection<Long> voters, LongUnaryOperator valueOf) {
    if (voters.isEmpty()) {
      return 0;
    }
    long[] values = new long[voters.size()];
    int i = 0;
    for (long voter : voters) {
      values[i++] = valueOf.applyAsLong(voter);
    }
    Arrays.sort(values);
    return values[(values.length - 1) / 2];
  }

  /** The state of an election. */
  enum Result {
    WON,
    LOST,
    OPEN
  }

  static Result tally(Membership members, Collection<Long> granted, Collection<Long> refused) {
    int yes = countVoters(members, granted);
    int no = countVoters(members, refused);
    if (yes >= members.majority()) {
      return Result.WON;
    }
    return members.voters().size() - no < members.majority() ? Result.LOST : Result.OPEN;
  }

  private static int countVoters(Membership members, Collection<Long> replicas) {
    int count = 0;
    for (Long replica : replicas) {
      if (members.voters().contains(replica)) {
        count++;
      }
    }
    return count;
  }
}
