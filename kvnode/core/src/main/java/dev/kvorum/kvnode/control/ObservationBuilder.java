package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.control.NodeReport.MemberReport;
import dev.kvorum.kvnode.control.NodeReport.ReplicaReport;
import dev.kvorum.kvnode.control.NodeReport.RoundTrip;
import dev.kvorum.kvnode.control.NodeReport.ShardReport;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.Awaited;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.LeaderlessReport;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.OwnReport;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ReplicaSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.balance.RoundTripMatrix;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Builds an observation of the cluster from the nodes' reports. */
final class ObservationBuilder {

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Map<Long, NodeReport> reports;

  private record Led(long node, ShardReport report) {}

  private final Map<Long, Led> leaders = new HashMap<>();
  private final Map<Long, ReplicaReport> here = new HashMap<>();

  ObservationBuilder(Map<Long, NodeReport> reports) {
    this.reports = reports;
    reports.values().forEach(report -> here.putAll(report.here()));
    reports.forEach(
        (node, report) ->
            report
                .led()
                .forEach(
                    led ->
                        leaders.merge(led.shard(), new Led(node, led), ObservationBuilder::newer)));
  }

  /** If two nodes report to lead a shard, the one with the earlier term was deposed. */
  private static Led newer(Led one, Led other) {
    return one.report().term() > other.report().term() ? one : other;
  }

  Map<Long, NodeSeen> nodes(ClusterState state, ClusterPoller clusterPoller, long now) {
    Map<Long, NodeSeen> nodes = new HashMap<>();
    for (NodeInfo node : state.nodes()) {
      long silentNanos = now - clusterPoller.heardAtNanos(node.id(), now);
      NodeSeen seen =
          Optional.ofNullable(reports.get(node.id()))
              .filter(said -> !said.stopping())
              .map(said -> new NodeSeen(true, 0, said.capacity()))
              .orElse(new NodeSeen(false, silentNanos / NANOS_PER_MILLI));
      nodes.put(node.id(), seen);
    }
    return nodes;
  }

  List<Long> warmingUp() {
    return reports.entrySet().stream()
        .filter(each -> each.getValue().warmingUp())
        .map(Map.Entry::getKey)
        .toList();
  }

  RoundTripMatrix roundTrips() {
    Map<Long, Map<Long, Long>> micros = new HashMap<>();
    reports.forEach(
        (node, report) ->
            micros.put(
                node,
                report.roundTrips().stream()
                    .collect(Collectors.toMap(RoundTrip::node, RoundTrip::micros, Math::min))));
    return new RoundTripMatrix(micros);
  }

  Map<Long, ShardSeen> shards(ClusterState state) {
    Map<Long, ShardSeen> shards = new HashMap<>();
    leaders.forEach((shard, led) -> shards.put(shard, shard(led)));
    state.shards().stream()
        .filter(state::isLeaderless)
        .forEach(shard -> shards.put(shard.id(), leaderless(shard)));
    return shards;
  }

  /**
   * A leaderless shard has carried out a step when a majority of the voters has entered its epoch.
   * If the step changes the voters, they must have been compared in it, too: then every
   * acknowledged write is at a majority of the new ones (rule L7).
   */
  private ShardSeen leaderless(ShardDescriptor shard) {
    Map<Long, ReplicaSeen> replicas = new HashMap<>();
    for (Placement place : shard.replicas()) {
      Optional<ReplicaReport> report = Optional.ofNullable(here.get(place.replica()));
      boolean hasData =
          place.standing() == IntendedRole.VOTER
              || report.filter(known -> comparedEpoch(known) > 0).isPresent();
      replicas.put(
          place.replica(),
          new ReplicaSeen(
              report.isPresent(),
              0,
              0,
              hasData ? Awaited.NOTHING : Awaited.SWEEP,
              ownReport(place.replica())));
    }
    long done =
        shard.voters().stream()
            .flatMap(voter -> Optional.ofNullable(here.get(voter.replica())).stream())
            .filter(report -> hasCarriedOut(report, shard))
            .count();
    boolean isReached = done >= shard.majority();
    return new ShardSeen(
        ShardSeen.NO_LEADER,
        isReached ? shard.epoch() : shard.epoch() - 1,
        replicas,
        OptionalLong.empty());
  }

  private ShardSeen shard(Led led) {
    Map<Long, ReplicaSeen> members = new HashMap<>();
    led.report().members().forEach((replica, said) -> members.put(replica, member(replica, said)));
    long frozen = led.report().frozenIndex();
    return new ShardSeen(
        led.node(),
        led.report().reached(),
        members,
        frozen == 0 ? OptionalLong.empty() : OptionalLong.of(frozen));
  }

  private static boolean hasCarriedOut(ReplicaReport report, ShardDescriptor shard) {
    return switch (shard.change()) {
      case ShardChange.Promote _, ShardChange.Leave _ -> comparedEpoch(report) >= shard.epoch();
      case ShardChange.None _,
          ShardChange.Learn _,
          ShardChange.Split _,
          ShardChange.Freeze _,
          ShardChange.Unfreeze _,
          ShardChange.Absorb _,
          ShardChange.Configure _ ->
          report.epoch() >= shard.epoch();
    };
  }

  private ReplicaSeen member(long replica, MemberReport said) {
    Awaited awaited = said.match() == 0 ? Awaited.SNAPSHOT : Awaited.NOTHING;
    return new ReplicaSeen(said.heard(), said.match(), said.lag(), awaited, ownReport(replica));
  }

  private static long comparedEpoch(ReplicaReport report) {
    return report.leaderless().stream().mapToLong(LeaderlessReport::comparedEpoch).sum();
  }

  private Optional<OwnReport> ownReport(long replica) {
    return Optional.ofNullable(here.get(replica))
        .map(
            report ->
                new OwnReport(
                    report.epoch(),
                    report.adopting(),
                    report.bytes(),
                    report.leaderless().stream().findFirst(),
                    report.written(),
                    report.unwritten()));
  }
}
