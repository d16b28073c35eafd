package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.NodeReport.MemberReport;
import dev.kvorum.kvnode.control.NodeReport.ReplicaReport;
import dev.kvorum.kvnode.control.NodeReport.ShardReport;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.health.KnownHealth;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.LeaderlessReport;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.UnwrittenShard;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.ShardState.Frozen;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reports the state of this node and, while it coordinates operations, its view of the cluster. Any
 * thread.
 */
public final class NodeReporter {

  private final LocalShards local;
  private final Supplier<Set<Long>> adopting;
  private final BooleanSupplier stopping;
  private final LongSupplier versionMillis;
  private final Meter meter;
  private volatile Optional<ObservedCluster> clusterView = Optional.empty();

  /** Reads the node's measurements. */
  public interface Meter {

    /**
     * @param backNanos the time over which the longest pause is taken
     */
    Traffic traffic(long backNanos);

    /** To the other nodes in nanoseconds, by node. */
    default Map<Long, Long> roundTripNanos() {
      return Map.of();
    }

    default boolean isWarmingUp() {
      return false;
    }

    default NodeCapacity capacity() {
      return NodeCapacity.UNKNOWN;
    }

    default List<CopyReport> copies() {
      return List.of();
    }

    default List<NodeReport.ShardBytes> moved() {
      return List.of();
    }
  }

  /** For a node without counters. */
  public NodeReporter(LocalShards local, Supplier<Set<Long>> adopting, BooleanSupplier stopping) {
    this(local, adopting, stopping, () -> 0, _ -> Traffic.NONE);
  }

  /**
   * @param adopting the replicas that still read the data of another one on this node, or have to
   *     be cleaned
   * @param stopping whether this node is shutting down
   * @param versionMillis the time from which this node gives versions to its writes
   */
  public NodeReporter(
      LocalShards local,
      Supplier<Set<Long>> adopting,
      BooleanSupplier stopping,
      LongSupplier versionMillis,
      Meter meter) {
    this.local = local;
    this.adopting = adopting;
    this.stopping = stopping;
    this.versionMillis = versionMillis;
    this.meter = meter;
  }

  /**
   * @param backNanos the time since the same node asked last
   */
  NodeReport report(long backNanos) {
    return new NodeReport(
        stopping.getAsBoolean(),
        local.replicas().stream().filter(RaftReplica::leads).map(this::shard).toList(),
        here(),
        meter.traffic(backNanos),
        roundTrips(),
        meter.isWarmingUp(),
        meter.capacity(),
        meter.copies(),
        meter.moved());
  }

  /** To the other nodes, as far as they are measured. */
  List<NodeReport.RoundTrip> roundTrips() {
    return meter.roundTripNanos().entrySet().stream()
        .map(
            each ->
                new NodeReport.RoundTrip(
                    each.getKey(), TimeUnit.NANOSECONDS.toMicros(each.getValue())))
        .toList();
  }

  NodeCapacity capacity() {
    return meter.capacity();
  }

  KnownHealth health() {
    return local.health();
  }

  /** The node's counters. */
  Traffic traffic() {
    return meter.traffic(0);
  }

  /** The view of the cluster, if this node coordinates operations. */
  public Optional<ObservedCluster> clusterView() {
    return clusterView;
  }

  void setClusterView(Optional<ObservedCluster> seen) {
    clusterView = seen;
  }

  /**
   * The states are read before the dependencies. Otherwise a replica that applies a merge in
   * between is reported with the merge and without its donor, and meta retires the donor too early.
   */
  private Map<Long, ReplicaReport> here() {
    List<ReadReplica> read = new ArrayList<>();
    local.replicas().forEach(replica -> read.add(new ReadReplica(replica, List.of())));
    local.leaderlessReplicas().stream()
        .filter(RaftReplica::isOnlyMemberWithAllApplied)
        .forEach(replica -> read.add(new ReadReplica(replica, List.of(leaderless(replica)))));
    Set<Long> busy = adopting.get();
    Map<Long, ReplicaReport> here = new TreeMap<>();
    read.forEach(each -> report(each, busy, here));
    return here;
  }

  private record ReadReplica(
      RaftReplica replica, List<LeaderlessReport> leaderless, Optional<ShardState> state) {
    ReadReplica(RaftReplica replica, List<LeaderlessReport> leaderless) {
      this(replica, leaderless, replica.machine().shardState());
    }
  }

  private void report(ReadReplica read, Set<Long> busy, Map<Long, ReplicaReport> here) {
    RaftReplica replica = read.replica();
    Optional<ShardState> state = read.state();
    if (state.isPresent()) {
      boolean isWritten = replica.machine().wasWritten(); // after the state, so it is no older
      List<UnwrittenShard> unwritten =
          !isWritten && replica.machine().isStillIn(state.get())
              ? List.of(new UnwrittenShard(state.get().range(), state.get().settings()))
              : List.of();
      here.put(
          replica.id(),
          new ReplicaReport(
              state.get().epoch(),
              busy.contains(replica.id()),
              replica.engineBytes(),
              read.leaderless(),
              isWritten,
              unwritten));
    }
  }

  private LeaderlessReport leaderless(RaftReplica replica) {
    RegisterState known = RegisterMachine.of(replica.machine()).registerState();
    return new LeaderlessReport(
        known.comparedEpoch(),
        known.wholeEpoch(),
        known.deletions(),
        versionMillis.getAsLong(),
        local.sweeps().sweptNodes(replica));
  }

  private ShardReport shard(RaftReplica replica) {
    RaftStatus status = replica.status();
    Map<Long, MemberReport> members = new TreeMap<>();
    status.members().all().forEach(member -> members.put(member, member(member, status)));
    Optional<ShardState> state = replica.machine().shardState();
    return new ShardReport(
        replica.shard(),
        status.term(),
        Math.max(status.committedEpoch(), state.map(ShardState::epoch).orElse(0L)),
        members,
        frozenIndex(state),
        List.of());
  }

  private static long frozenIndex(Optional<ShardState> state) {
    return state.flatMap(ShardState::frozen).map(Frozen::index).orElse(0L);
  }

  /** A quiescent shard sends no heartbeats, and all its members have the whole log. */
  static MemberReport member(long member, RaftStatus status) {
    if (status.quiet()) {
      return new MemberReport(true, status.last(), 0);
    }
    long match = status.matchOf(member);
    return new MemberReport(
        status.isHeard(member),
        match < status.base() || status.withoutState().contains(member) ? 0 : match,
        Math.max(0, status.last() - match));
  }
}
