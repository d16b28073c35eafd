package dev.kvorum.kvnode.raft;

/**
 * Timing and limits of a group. Times are monotonic nanoseconds. Timeouts are those for nearby
 * members: {@link MemberRoundTrips} lengthens them with the distance.
 *
 * @param heartbeatNanos interval between a leader's heartbeats
 * @param electionMinNanos the shortest election timeout, and how long a replica grants no vote
 *     after it heard a leader
 * @param electionMaxNanos the longest election timeout; each replica waits a random time between
 *     the two, so that few campaign at once (Raft §5.2)
 * @param clockDriftNanos how far two clocks may drift apart in {@code electionMinNanos}: a lease
 *     ends that much earlier
 * @param resendNanos an append that is not answered within this time is sent again
 * @param resendBytesMax with more bytes in flight, only if the peer confirms that it lacks them
 * @param slowDiskNanos a leader whose disk takes longer than this for one write transfers
 *     leadership
 * @param quietAfterNanos a group without requests for this long becomes quiescent
 * @param appendBytesMax bytes of entries in one Append message, though always at least one entry;
 *     no further append is sent while so many are in flight
 * @param cacheBytesMax bytes of entries kept in memory for peers that lag, beyond those that are
 *     not yet persisted or applied
 */
public record RaftOptions(
    long heartbeatNanos,
    long electionMinNanos,
    long electionMaxNanos,
    long clockDriftNanos,
    long resendNanos,
    int resendBytesMax,
    long slowDiskNanos,
    long quietAfterNanos,
    int appendBytesMax,
    int cacheBytesMax) {

  private static final long MILLI = 1_000_000;

  /**
   * For nodes in one datacenter: a lost leader is replaced within a second, and six heartbeats fit
   * into the shortest election timeout. All times are multiples of a 10 ms tick.
   */
  public static final RaftOptions DEFAULT =
      new RaftOptions(
          50 * MILLI,
          300 * MILLI,
          600 * MILLI,
          30 * MILLI,
          200 * MILLI,
          64 << 10,
          2_000 * MILLI,
          1_000 * MILLI,
          1 << 20,
          4 << 20);

  public RaftOptions {
    Invariant.check(
        heartbeatNanos * 3 <= electionMinNanos, "three heartbeats fit into the election timeout");
    Invariant.check(electionMinNanos < electionMaxNanos, "the election timeout is a range");
    Invariant.check(clockDriftNanos < electionMinNanos, "the drift margin leaves a lease");
  }

  /** How long a lease lasts from the send time of the round that confirms it (safety rule 5). */
  public long leaseNanos() {
    return electionMinNanos - clockDriftNanos;
  }
}
