package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.LeaderlessReport;
import dev.kvorum.kvnode.meta.json.OmittedIfDefault;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.UnwrittenShard;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of one node, as it reports it to the operation coordinator.
 *
 * @param stopping whether it is shutting down: it still answers, but must get no replica and no
 *     leadership
 * @param led the groups whose leader is on it
 * @param here the data replicas on it, by replica id
 * @param traffic its counters
 * @param roundTrips to other nodes
 * @param warmingUp whether its JVM still compiles much
 * @param moved {@link Traffic#bytesMoved} by shard
 */
public record NodeReport(
    boolean stopping,
    List<ShardReport> led,
    Map<Long, ReplicaReport> here,
    Traffic traffic,
    @OmittedIfDefault List<RoundTrip> roundTrips,
    @OmittedIfDefault boolean warmingUp,
    @OmittedIfDefault NodeCapacity capacity,
    @OmittedIfDefault List<CopyReport> copies,
    @OmittedIfDefault List<ShardBytes> moved) {

  public record ShardBytes(long shard, long bytes) {}

  public record RoundTrip(long node, long micros) {}

  /**
   * @param reached the highest epoch that the shard has carried out
   * @param members by replica id
   * @param frozenIndex where its log was frozen for a merge, or 0
   * @param clock empty, except in a report of 0.7.0
   */
  public record ShardReport(
      long shard,
      long term,
      long reached,
      Map<Long, MemberReport> members,
      long frozenIndex,
      @OmittedIfDefault List<ShardClock> clock) {}

  /** Nothing reads it. */
  public record ShardClock(long millis, long loggedMillis, boolean hasDeadlines) {}

  /**
   * @param epoch of the last step that it has applied
   * @param adopting whether it still reads the data of another replica on its node, or has to be
   *     cleaned
   * @param bytes size of its engine
   * @param leaderless one if the replica is leaderless, else none
   * @param written whether it knows of a write
   * @param unwritten one if it knows of none
   */
  public record ReplicaReport(
      long epoch,
      boolean adopting,
      @OmittedIfDefault long bytes,
      @OmittedIfDefault List<LeaderlessReport> leaderless,
      @OmittedIfDefault boolean written,
      @OmittedIfDefault List<UnwrittenShard> unwritten) {

    public ReplicaReport(
        long epoch, boolean adopting, long bytes, List<LeaderlessReport> leaderless) {
      this(epoch, adopting, bytes, leaderless, false, List.of());
    }
  }

  /**
   * @param heard by the leader, lately
   * @param match up to where its log is the leader's, and on disk; 0 if the leader doesn't know
   *     that, or no longer has the entries that follow
   * @param lag entries that it lacks
   */
  public record MemberReport(boolean heard, long match, long lag) {}

  /**
   * The counters of a node since its start.
   *
   * @param requests that it has received
   * @param retried of these, as the first replica that was asked could not serve them
   * @param failed of the requests, as no replica could serve them in time, or their answer was lost
   * @param longestPauseMillis the longest time until a retried request was served, of those that
   *     ended since the last report
   * @param bytesMoved in snapshots to other nodes, by sweeps, and from one replica here to another
   */
  public record Traffic(
      long requests, long retried, long failed, long longestPauseMillis, long bytesMoved) {

    public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0);
  }

  public NodeReport {
    led = List.copyOf(led);
    here = Map.copyOf(here);
    roundTrips = List.copyOf(roundTrips);
    copies = List.copyOf(copies);
    moved = List.copyOf(moved);
  }

  /**
   * The increase since an earlier report, to be added to a receipt; everything if the node has
   * restarted since.
   *
   * @param shards those whose bytes count
   */
  OperationImpact since(NodeReport earlier, Set<Long> shards) {
    boolean isRestarted =
        traffic.requests < earlier.traffic.requests
            || traffic.bytesMoved < earlier.traffic.bytesMoved;
    Traffic base = isRestarted ? Traffic.NONE : earlier.traffic;
    long bytes = traffic.bytesMoved - base.bytesMoved;
    long ofShards = bytesMoved(shards) - (isRestarted ? 0 : earlier.bytesMoved(shards));
    return new OperationImpact(
        0,
        traffic.requests - base.requests,
        traffic.failed - base.failed,
        traffic.longestPauseMillis,
        Math.clamp(ofShards, 0, bytes));
  }

  private long bytesMoved(Set<Long> shards) {
    return moved.stream()
        .filter(each -> shards.contains(each.shard))
        .mapToLong(ShardBytes::bytes)
        .sum();
  }
}
