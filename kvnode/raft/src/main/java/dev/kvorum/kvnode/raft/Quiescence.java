package dev.kvorum.kvnode.raft;

import java.util.Collection;

/**
 * Whether a leader's group is quiescent (safety rule 6): there was no request for a while, every
 * member has the whole log, and each has agreed in a round that began after the last request. Then
 * no messages are sent, no replica needs a tick, and there is no lease.
 */
final class Quiescence {

  private static final long NOT_ASKED = Long.MAX_VALUE;

  private final long afterNanos;
  private long busyAt;
  private long wokeAt;

  /** The first round since the last activity in which all members were asked to agree. */
  private long askedSince = NOT_ASKED;

  private boolean begun;

  Quiescence(long afterNanos, long nowNanos) {
    this.afterNanos = afterNanos;
    busyAt = nowNanos;
    wokeAt = nowNanos;
  }

  boolean hasBegun() {
    return begun;
  }

  /** When quiescence last ended: CheckQuorum ignores the silence before it. */
  long wokeAt() {
    return wokeAt;
  }

  /** Notes activity: it ends quiescence, and earlier agreements no longer count. */
  void recordActivity(long nowNanos) {
    busyAt = nowNanos;
    wokeAt = begun ? nowNanos : wokeAt;
    askedSince = NOT_ASKED;
    begun = false;
  }

  boolean isDue(long nowNanos) {
    return nowNanos - busyAt >= afterNanos;
  }

  /** All members are asked to agree in this round. */
  void ask(long round) {
    askedSince = Math.min(askedSince, round);
  }

  /** Cancels the request to agree, without counting as activity. */
  void withdraw() {
    askedSince = NOT_ASKED;
  }

  void beginIfAgreed(Collection<FollowerProgress> members) {
    begun =
        askedSince != NOT_ASKED
            && members.stream().allMatch(member -> member.quiesceAckedRound() >= askedSince);
  }
}
