package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.raft.StartOptions;

/**
 * The identity and settings of one replica.
 *
 * @param shard the group
 * @param replica its id in the group
 * @param keeping how its state survives a restart
 * @param seed of its election timeouts and read tokens, different at each start
 * @param urgency whether it campaigns as soon as it is opened
 */
public record ReplicaOptions(
    long shard,
    long replica,
    Keeping keeping,
    RaftOptions raft,
    long seed,
    StartOptions.FirstCampaign urgency) {

  public ReplicaOptions(long shard, long replica, Keeping keeping, RaftOptions raft, long seed) {
    this(shard, replica, keeping, raft, seed, StartOptions.FirstCampaign.AFTER_TIMEOUT);
  }

  /** How an engine's content survives a restart. */
  public enum Keeping {
    /** The engine's own files are durable. */
    IN_ENGINE,
    /** The engine is in memory; its snapshots are files. */
    IN_SNAPSHOTS
  }
}
