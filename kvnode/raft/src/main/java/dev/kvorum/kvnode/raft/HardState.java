package dev.kvorum.kvnode.raft;

/**
 * The durable part of a replica's election state: synced before any message that depends on it is
 * sent (Raft §5.1, figure 2).
 *
 * @param term the latest term seen
 * @param votedFor id of the replica that got this one's vote in that term, or {@link #NOBODY}
 */
public record HardState(long term, long votedFor) {

  /** No replica: ids start at 1. */
  public static final long NOBODY = 0;

  public static final HardState INITIAL = new HardState(0, NOBODY);
}
