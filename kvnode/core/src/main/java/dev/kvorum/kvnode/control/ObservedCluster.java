package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.balance.BalancerLimits;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.Awaited;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.OwnReport;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ReplicaSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.balance.KeyspaceSize;
import dev.kvorum.kvnode.meta.balance.LeaderEligibility;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * The operation coordinator's view of the cluster, which no other node has as a whole.
 *
 * @param waiting what is wanted and can't be done now
 * @param nodes by id
 * @param shards by id; those without a leader are missing
 * @param receipts of running operations, as counted so far
 * @param behind the replicas that await a snapshot or are sick
 * @param copies that run on all nodes
 */
public record ObservedCluster(
    List<BlockedOperation> waiting,
    Map<Long, NodeSeen> nodes,
    Map<Long, ShardSummary> shards,
    Map<Long, OperationImpact> receipts,
    @OmittedIfDefault List<LeaderEligibility> leaderEligibility,
    @OmittedIfDefault List<Long> behind,
    @OmittedIfDefault List<CopyReport> copies) {

  /**
   * @param leader the node that it is on
   * @param replicas by id
   */
  public record ShardSummary(long leader, Map<Long, ReplicaSummary> replicas) {}

  /**
   * @param heard whether the leader has heard from it lately
   * @param lag entries that it lacks
   * @param adopting whether it still copies data: of another replica beside it, or by its first
   *     sweep
   * @param bytes size of its engine
   * @param written whether it knows of a write
   * @param unwritten whether it says that it knows of none; neither holds for a silent replica
   */
  public record ReplicaSummary(
      boolean heard,
      long lag,
      boolean adopting,
      @OmittedIfDefault long bytes,
      @OmittedIfDefault boolean written,
      @OmittedIfDefault boolean unwritten) {

    public ReplicaSummary(boolean heard, long lag, boolean adopting, long bytes) {
      this(heard, lag, adopting, bytes, false, false);
    }
  }

  public ObservedCluster {
    waiting = List.copyOf(waiting);
    nodes = Map.copyOf(nodes);
    shards = Map.copyOf(shards);
    receipts = Map.copyOf(receipts);
    leaderEligibility = List.copyOf(leaderEligibility);
    behind = List.copyOf(behind);
    copies = List.copyOf(copies);
  }

  /** Whether a replica could take the place of another one in a majority now. */
  public boolean isCaughtUp(ShardDescriptor shard, Placement place) {
    return !behind.contains(place.replica())
        && replica(shard, place)
            .filter(
                replica ->
                    replica.heard() && replica.lag() <= BalancerLimits.DEFAULT.caughtUpEntries())
            .isPresent();
  }

  /** The size that counts towards the keyspace's quota. */
  public long bytesOf(Keyspace keyspace, ClusterState state) {
    return KeyspaceSize.of(
            state,
            keyspace,
            (shard, place) ->
                replica(shard, place)
                    .filter(replica -> replica.heard() || replica.bytes() > 0)
                    .map(replica -> new KeyspaceSize.Report(replica.bytes(), replica.adopting())))
        .bytes();
  }

  /** Empty while its shard has no leader. */
  public Optional<ReplicaSummary> replica(ShardDescriptor shard, Placement place) {
    return Optional.ofNullable(shards.get(shard.id()))
        .map(seen -> seen.replicas().get(place.replica()));
  }

  public ShardLoss.Evidence evidenceOfLoss(ClusterState state, LongFunction<NodeHealth> health) {
    return new ShardLoss.Evidence(
        state,
        node -> Optional.ofNullable(nodes.get(node)).map(NodeSeen::reachable).orElse(true),
        health,
        shards::containsKey);
  }

  static Map<Long, ShardSummary> summaries(ClusterObservation seen) {
    return seen.shards().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, shard -> summary(shard.getValue())));
  }

  private static ShardSummary summary(ShardSeen shard) {
    return new ShardSummary(
        shard.leader(),
        shard.replicas().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, replica -> summary(replica.getValue()))));
  }

  static ReplicaSummary summary(ReplicaSeen replica) {
    return new ReplicaSummary(
        replica.heard(),
        replica.lag(),
        replica.awaited() == Awaited.SWEEP
            || replica.ownReport().filter(OwnReport::adopting).isPresent(),
        replica.ownReport().map(OwnReport::bytes).orElse(0L),
        replica.ownReport().filter(OwnReport::written).isPresent(),
        replica.ownReport().filter(own -> !own.unwritten().isEmpty()).isPresent());
  }
}
