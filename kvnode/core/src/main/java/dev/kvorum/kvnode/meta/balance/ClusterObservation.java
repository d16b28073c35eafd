package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.UnwrittenShard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The state of the cluster by the nodes' reports, as the leader of meta has gathered them. Missing
 * entries are unknown.
 *
 * @param nowMillis since the epoch of Unix, by the observer's clock
 * @param nodes by id
 * @param warmingUp nodes that would lead slowly for now: they have started lately, or still compile
 * @param flapping nodes that have just lost a leadership that they were given
 * @param shards by id, as their leaders see them; without one, a shard is missing
 * @param transferring shards whose leader was asked lately to transfer its leadership: it is not
 *     asked again
 * @param receipts of running operations, as counted so far
 * @param hourOver dropped keyspaces that were kept for another hour
 * @param health by node
 */
public record ClusterObservation(
    long nowMillis,
    Map<Long, NodeSeen> nodes,
    Set<Long> warmingUp,
    Set<Long> flapping,
    Map<Long, ShardSeen> shards,
    Set<Long> transferring,
    Map<Long, OperationImpact> receipts,
    Set<Long> hourOver,
    RoundTripMatrix roundTrips,
    Map<Long, NodeHealth> health) {

  /**
   * @param silentMillis the time since the observer last heard from it; 0 if it is reachable
   */
  public record NodeSeen(
      boolean reachable, long silentMillis, @OmittedIfDefault NodeCapacity capacity) {
    public NodeSeen(boolean reachable, long silentMillis) {
      this(reachable, silentMillis, NodeCapacity.UNKNOWN);
    }
  }

  /**
   * @param leader the node of the leader that a majority follows, or {@link #NO_LEADER}
   * @param reached the highest epoch that the shard has carried out: of its committed membership
   *     and of its applied state
   * @param replicas by replica id, all that the leader's configuration has
   * @param frozenIndex where the log was frozen for a merge, if it is
   */
  public record ShardSeen(
      long leader, long reached, Map<Long, ReplicaSeen> replicas, OptionalLong frozenIndex) {

    /** Of a leaderless shard. */
    public static final long NO_LEADER = 0;

    public ShardSeen {
      replicas = Map.copyOf(replicas);
    }
  }

  /**
   * @param heard whether the leader has heard from it lately
   * @param match the index up to which the leader knows its log to be the same, and on disk
   * @param lag entries that it lacks of the leader's log
   */
  public record ReplicaSeen(
      boolean heard, long match, long lag, Awaited awaited, Optional<OwnReport> ownReport) {}

  /** The copy of its shard's data that a replica needs, however small its lag is. */
  public enum Awaited {
    NOTHING,
    /**
     * Its leader knows of no entry on it from which the log could go on. The lag says nothing then:
     * a log of ten entries may begin with gigabytes (safety rule 15).
     */
    SNAPSHOT,
    /** A new leaderless replica has not ended its first sweep. */
    SWEEP
  }

  /**
   * The report of a replica's own node. It is missing while the node isn't heard, or the replica
   * isn't open.
   *
   * @param epoch of the last step that the replica has applied
   * @param adopting whether it still takes over data of another replica beside it
   * @param bytes size of its engine
   * @param leaderless of a leaderless replica
   * @param written whether it knows of a write
   * @param unwritten one if it says that it knows of none
   */
  public record OwnReport(
      long epoch,
      boolean adopting,
      long bytes,
      Optional<LeaderlessReport> leaderless,
      boolean written,
      List<UnwrittenShard> unwritten) {

    public OwnReport(
        long epoch, boolean adopting, long bytes, Optional<LeaderlessReport> leaderless) {
      this(epoch, adopting, bytes, leaderless, false, List.of());
    }

    /** Whether a leaderless replica has compared its keys with all others in this epoch. */
    boolean isWhole(long inEpoch) {
      return leaderless.filter(known -> known.wholeEpoch() == inEpoch).isPresent();
    }
  }

  /**
   * A leaderless replica's report on its comparisons with the others.
   *
   * @param comparedEpoch the last epoch in which it has compared its keys with a majority of the
   *     shard's replicas
   * @param wholeEpoch the same, with all of them
   * @param deletions that it keeps
   * @param clockMillis the time from which its node gives versions, which may be ahead of the date
   * @param sweptNodes whose replicas it has compared its keys with in its epoch
   */
  public record LeaderlessReport(
      long comparedEpoch,
      long wholeEpoch,
      long deletions,
      long clockMillis,
      List<Long> sweptNodes) {}

  public ClusterObservation {
    nodes = Map.copyOf(nodes);
    warmingUp = Set.copyOf(warmingUp);
    flapping = Set.copyOf(flapping);
    shards = Map.copyOf(shards);
    transferring = Set.copyOf(transferring);
    receipts = Map.copyOf(receipts);
    hourOver = Set.copyOf(hourOver);
    health = Map.copyOf(health);
  }

  /** The replicas that await a copy of their data, or are sick. */
  public List<Long> behind(ClusterState state) {
    return state.shards().stream()
        .flatMap(shard -> shard.replicas().stream().filter(place -> isBehind(shard, place)))
        .map(Placement::replica)
        .toList();
  }

  private boolean isBehind(ShardDescriptor shard, Placement place) {
    return health.getOrDefault(place.node(), NodeHealth.SOUND).rulesOut(place.replica())
        || Optional.ofNullable(shards.get(shard.id()))
            .map(seen -> seen.replicas().get(place.replica()))
            .filter(replica -> replica.awaited() != Awaited.NOTHING)
            .isPresent();
  }

  OperationImpact receipt(long operation) {
    return receipts.getOrDefault(operation, OperationImpact.NONE);
  }
}
