package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.ShardLoss;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Metrics of the cluster's operations, read from this node's view at each scrape. */
final class ClusterCollector extends Collector {

  private static final List<String> KINDS = List.of("move", "merge", "reshard");

  private final ClusterControl cluster;

  ClusterCollector(ClusterControl cluster) {
    this.cluster = cluster;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    Traffic traffic = cluster.traffic();
    return List.of(
        operations(),
        waiting(),
        lostShards(),
        usedBytes(),
        quotas(),
        level(),
        roundTrips(),
        new CounterMetricFamily(
            "kvorum_detours_total",
            "Requests that found nobody to serve them at the first try.",
            traffic.retried()),
        new CounterMetricFamily(
            "kvorum_detours_failed_total",
            "Requests that nobody served in time, or whose answer was lost.",
            traffic.failed()),
        new CounterMetricFamily(
            "kvorum_moved_bytes_total",
            "Sent in snapshots, fetched by sweeps, and copied from one replica here to another.",
            traffic.bytesMoved()));
  }

  private MetricFamilySamples operations() {
    Map<String, Long> running =
        cluster.state().map(ClusterState::operations).orElse(List.<Operation>of()).stream()
            .map(Labels::kind)
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    var family =
        new GaugeMetricFamily(
            "kvorum_operations_running",
            "Operations that change the cluster's shape.",
            List.of("kind"));
    KINDS.forEach(kind -> family.addMetric(List.of(kind), running.getOrDefault(kind, 0L)));
    return family;
  }

  /** Only the node that coordinates operations knows the sizes of all replicas. */
  private MetricFamilySamples usedBytes() {
    var family =
        new GaugeMetricFamily(
            "kvorum_keyspace_used_bytes",
            "Size of a keyspace on all nodes, as it counts towards its quota.",
            List.of("keyspace"));
    Optional<ObservedCluster> view = cluster.localClusterView();
    Optional<ClusterState> state = cluster.state();
    if (view.isPresent() && state.isPresent()) {
      for (Keyspace keyspace : state.get().keyspaces()) {
        family.addMetric(List.of(keyspace.name()), view.get().bytesOf(keyspace, state.get()));
      }
    }
    return family;
  }

  /** Only beside the sizes, because a node that is cut off may know an old quota. */
  private MetricFamilySamples quotas() {
    var family =
        new GaugeMetricFamily(
            "kvorum_keyspace_quota_bytes",
            "Size above which a keyspace refuses puts.",
            List.of("keyspace"));
    cluster.localClusterView().flatMap(_ -> cluster.state()).stream()
        .flatMap(state -> state.keyspaces().stream())
        .filter(Keyspace::hasQuotaInEffect)
        .forEach(keyspace -> family.addMetric(List.of(keyspace.name()), keyspace.quotaBytes()));
    return family;
  }

  private MetricFamilySamples roundTrips() {
    var family =
        new GaugeMetricFamily(
            "kvorum_peer_round_trip_seconds",
            "Shortest of the latest round trips to another node.",
            List.of("node"));
    cluster
        .roundTrips()
        .forEach(each -> family.addMetric(List.of(Labels.id(each.node())), each.micros() / 1e6));
    return family;
  }

  private MetricFamilySamples level() {
    var family =
        new GaugeMetricFamily(
            "kvorum_feature_level",
            "Level of the formats that the cluster uses.",
            List.<String>of());
    cluster.state().ifPresent(state -> family.addMetric(List.of(), state.level()));
    return family;
  }

  /**
   * Only the node that coordinates operations has a sample, so that a sum over all nodes is right.
   */
  private MetricFamilySamples waiting() {
    var family =
        new GaugeMetricFamily(
            "kvorum_waiting_reasons",
            "Reasons for which something that is wanted waits.",
            List.<String>of());
    cluster
        .localClusterView()
        .ifPresent(
            observedCluster -> family.addMetric(List.of(), observedCluster.waiting().size()));
    return family;
  }

  /**
   * Only the node that coordinates operations has samples, because the map of a node that is cut
   * off may be old. As in the warning of {@code kv status}, a silent node counts once it is dead.
   */
  private MetricFamilySamples lostShards() {
    var family =
        new GaugeMetricFamily(
            "kvorum_lost_shards",
            "Shards that can't serve unless dead nodes come back or the keyspace is recovered.",
            List.of("keyspace"));
    Optional<ObservedCluster> view = cluster.localClusterView();
    Optional<ClusterState> state = cluster.state();
    if (view.isPresent() && state.isPresent()) {
      var evidence =
          new ShardLoss.Evidence(
              state.get(), _ -> true, cluster.health()::of, view.get().shards()::containsKey);
      for (Keyspace keyspace : state.get().keyspaces()) {
        family.addMetric(List.of(keyspace.name()), evidence.of(keyspace).shards().size());
      }
    }
    return family;
  }
}
