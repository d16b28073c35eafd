package dev.kvorum.kvnode.raft;

/**
 * The settings that differ at each start of a replica.
 *
 * @param nowNanos monotonic time of the start. The replica grants no vote within an election
 *     timeout of it, since a leader's lease may rely on an acknowledgement from before the restart
 *     (safety rule 4)
 * @param seed of the random election timeouts
 */
public record StartOptions(long nowNanos, long seed, FirstCampaign firstCampaign) {

  /** When a replica that has heard no leader since its start campaigns. */
  public enum FirstCampaign {
    /** After an election timeout. */
    AFTER_TIMEOUT,
    /** At once if it has never followed a leader: the other replicas of a new group wait for it. */
    IMMEDIATE
  }

  public StartOptions(long nowNanos, long seed) {
    this(nowNanos, seed, FirstCampaign.AFTER_TIMEOUT);
  }
}
