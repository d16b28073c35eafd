package dev.kvorum.kvnode.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * The network's round trips from a replica to the other members, and the limits and timeouts that
 * follow from them. No value can break a safety rule: leases and the time without votes are fixed.
 */
final class MemberRoundTrips {

  /** For each such part of a round trip, one more append or read request may be in flight. */
  private static final long WINDOW_STEP_NANOS = 500_000;

  private static final int WINDOW_MAX = 64;

  /** Longer round trips count as this, so that a wrong one can't stop elections. */
  private static final long NANOS_MAX = 1_000_000_000;

  private final long self;
  private final Map<Long, Long> nanos = new HashMap<>();
  private long toMajority;
  private long toAllVoters;

  MemberRoundTrips(long self) {
    this.self = self;
  }

  void update(Membership members, LongUnaryOperator roundTripNanos) {
    nanos.clear();
    for (long member : members.all()) {
      if (member != self) {
        nanos.put(member, Math.clamp(roundTripNanos.applyAsLong(member), 0, NANOS_MAX));
      }
    }
    toMajority = -Quorum.reachedByMajority(members.voters(), voter -> -to(voter));
    toAllVoters = members.voters().stream().mapToLong(this::to).max().orElse(0);
  }

  /** 0 while it is unknown. */
  long to(long member) {
    return nanos.getOrDefault(member, 0L);
  }

  /** To the farthest voter of the nearest majority. */
  long toMajority() {
    return toMajority;
  }

  /** To the farthest voter, which a majority needs while nearer ones are down. */
  long toAllVoters() {
    return toAllVoters;
  }

  /** See {@link #timeout}. */
  long timeoutTo(long member, long nearbyNanos) {
    return timeout(nearbyNanos, to(member));
  }

  /**
   * How many requests may be in flight over a round trip. Nearby it is one: requests that wait for
   * it form a larger batch, which costs less than the wait.
   */
  static int window(long roundTripNanos) {
    return (int) Math.min(1 + roundTripNanos / WINDOW_STEP_NANOS, WINDOW_MAX);
  }

  /** A timeout for nearby members, lengthened for an answer and one retransmission by TCP. */
  static long timeout(long nearbyNanos, long roundTripNanos) {
    return nearbyNanos + 2 * roundTripNanos;
  }
}
