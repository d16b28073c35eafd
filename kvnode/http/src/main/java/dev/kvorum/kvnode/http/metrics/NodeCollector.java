package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ReplicaStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Sweep;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** A node's status as gauges, read at each scrape. */
final class NodeCollector extends Collector {

  /**
   * Only so many shards have their own gauges, the lowest ids first; the others are only counted.
   * Each shard costs some ten time series, and a growing number of shards must not flood
   * Prometheus.
   */
  static final int SHARDS_MAX = 256;

  private static final double MILLIS_PER_SECOND = 1000;
  private static final List<String> BY_SHARD = List.of("shard", "keyspace");

  private final NodeControl node;
  private final ClusterControl cluster;

  NodeCollector(NodeControl node, ClusterControl cluster) {
    this.node = node;
    this.cluster = cluster;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    NodeStatus status = node.status();
    List<MetricFamilySamples> all = new ArrayList<>();
    all.add(info(status));
    all.add(phases(status));
    all.add(one("kvorum_wal_bytes", "Size of the write-ahead log.", status.storage().walBytes()));
    all.add(
        one(
            "kvorum_disk_free_bytes",
            "Free space where the data is.",
            status.storage().freeBytes()));
    all.add(
        one(
            "kvorum_disk_size_bytes",
            "Size of the file system where the data is.",
            status.storage().sizeBytes()));
    all.add(
        one(
            "kvorum_disk_writable",
            "0 while only deletions are taken.",
            status.storage().writable() ? 1 : 0));
    all.add(one("kvorum_nodes", "Nodes of the cluster.", status.nodes().size()));
    all.add(one("kvorum_shards", "Shards that this node knows.", status.shards().size()));
    all.add(
        one(
            "kvorum_shards_quiet",
            "Shards with a replica here that are at rest.",
            status.shards().stream()
                .flatMap(s -> s.local().stream())
                .filter(ReplicaStatus::quiet)
                .count()));
    List<ShardStatus> local =
        status.shards().stream()
            .filter(shard -> shard.local().isPresent())
            .limit(SHARDS_MAX)
            .toList();
    all.add(
        replica(
            local,
            "kvorum_raft_leader",
            "1 where the replica here leads.",
            r -> isLeader(r) ? 1 : 0));
    all.add(replica(local, "kvorum_raft_term", "Term of the replica here.", ReplicaStatus::term));
    all.add(
        replica(
            local,
            "kvorum_raft_commit_index",
            "Last entry known to be committed.",
            ReplicaStatus::commit));
    all.add(
        replica(local, "kvorum_raft_applied_index", "Last entry applied.", ReplicaStatus::applied));
    all.add(
        replica(local, "kvorum_raft_last_index", "Last entry in the log.", ReplicaStatus::last));
    all.add(
        replica(
            local, "kvorum_raft_log_bytes", "Size of the retained log.", ReplicaStatus::logBytes));
    all.add(
        replica(local, "kvorum_engine_bytes", "Size of the engine.", ReplicaStatus::engineBytes));
    all.add(
        replica(
            local,
            "kvorum_queue_depth",
            "Requests that wait for their turn.",
            ReplicaStatus::queued));
    all.add(expiredKeys(local));
    all.add(histories(local));
    all.add(
        replica(
            local,
            "kvorum_expiry_lag_seconds",
            "How long the first key that may have expired has waited for its removal.",
            replica -> replica.expiryLagMillis() / MILLIS_PER_SECOND));
    all.add(
        sweep(
            local,
            "kvorum_leaderless_sweep_age_seconds",
            "Since the replica here has compared its keys with all others of its shard.",
            found -> found.ageMillis().stream().mapToDouble(age -> age / MILLIS_PER_SECOND)));
    all.add(
        sweep(
            local,
            "kvorum_leaderless_tombstones",
            "Deletions that the replica here keeps until all others have them.",
            found -> DoubleStream.of(found.deletions())));
    all.add(lags(local));
    all.add(
        spareVoters(
            local.stream().filter(shard -> !shard.isLeaderless()),
            "kvorum_raft_spare_voters",
            "Voters that may fail before no majority is left, as the leader here knows."));
    all.add(
        spareVoters(
            status.shards().stream().filter(ShardStatus::isLeaderless),
            "kvorum_leaderless_spare_voters",
            "Voters that this node reaches beyond a majority; negative without one."));
    all.add(keyspaceBytes(status.shards()));
    all.add(leadersKnown(status.shards()));
    return all;
  }

  private static boolean isLeader(ReplicaStatus replica) {
    return replica.role().equalsIgnoreCase("leader");
  }

  private static MetricFamilySamples info(NodeStatus status) {
    return new GaugeMetricFamily(
            "kvorum_node_info", "Always 1.", List.of("version", "name", "engine", "sync"))
        .addMetric(
            List.of(
                status.version(),
                status.name(),
                status.storage().engine(),
                status.storage().sync()),
            1);
  }

  private static MetricFamilySamples phases(NodeStatus status) {
    var family =
        new GaugeMetricFamily(
            "kvorum_node_phase", "1 for the phase that the node is in.", List.of("phase"));
    for (NodeControl.Phase phase : NodeControl.Phase.values()) {
      family.addMetric(List.of(Labels.phase(phase)), phase == status.phase() ? 1 : 0);
    }
    return family;
  }

  private static MetricFamilySamples one(String name, String help, double value) {
    return new GaugeMetricFamily(name, help, value);
  }

  private static MetricFamilySamples replica(
      List<ShardStatus> shards, String name, String help, ToDoubleFunction<ReplicaStatus> value) {
    var family = new GaugeMetricFamily(name, help, BY_SHARD);
    addReplicas(shards, value, family::addMetric);
    return family;
  }

  private static void addReplicas(
      List<ShardStatus> shards,
      ToDoubleFunction<ReplicaStatus> value,
      BiConsumer<List<String>, Double> metrics) {
    for (ShardStatus shard : shards) {
      shard.local().ifPresent(here -> metrics.accept(labels(shard), value.applyAsDouble(here)));
    }
  }

  /** One sample for each leaderless shard that has a value. */
  private static MetricFamilySamples sweep(
      List<ShardStatus> shards, String name, String help, Function<Sweep, DoubleStream> value) {
    var family = new GaugeMetricFamily(name, help, BY_SHARD);
    for (ShardStatus shard : shards) {
      shard.local().flatMap(ReplicaStatus::sweep).stream()
          .flatMapToDouble(value)
          .forEach(found -> family.addMetric(labels(shard), found));
    }
    return family;
  }

  private static MetricFamilySamples expiredKeys(List<ShardStatus> shards) {
    var family =
        new CounterMetricFamily(
            "kvorum_expired_keys",
            "Keys that the replica here has removed, as their TTL was over.",
            BY_SHARD);
    addReplicas(shards, ReplicaStatus::expiredKeys, family::addMetric);
    return family;
  }

  private static MetricFamilySamples histories(List<ShardStatus> shards) {
    var family =
        new GaugeMetricFamily(
            "kvorum_history_seconds",
            "The age of the oldest change in the history of the replica here; 0 if it has none.",
            BY_SHARD);
    addReplicas(shards, replica -> replica.historyMillis() / 1e3, family::addMetric);
    return family;
  }

  private static MetricFamilySamples lags(List<ShardStatus> shards) {
    var family =
        new GaugeMetricFamily(
            "kvorum_raft_lag_entries",
            "Entries that a node's replica lacks, as the leader here knows.",
            List.of("shard", "keyspace", "node"));
    for (ShardStatus shard : shards) {
      shard
          .lagByNode()
          .forEach(
              (node, lag) ->
                  family.addMetric(List.of(id(shard.id()), shard.keyspace(), id(node)), lag));
    }
    return family;
  }

  private static MetricFamilySamples spareVoters(
      Stream<ShardStatus> shards, String name, String help) {
    var family = new GaugeMetricFamily(name, help, BY_SHARD);
    shards.forEach(
        shard -> shard.spareVoters().ifPresent(spare -> family.addMetric(labels(shard), spare)));
    return family;
  }

  private static MetricFamilySamples keyspaceBytes(List<ShardStatus> shards) {
    Map<String, Long> bytes = new TreeMap<>();
    for (ShardStatus shard : shards) {
      if (!shard.keyspace().isEmpty()) {
        shard
            .local()
            .ifPresent(here -> bytes.merge(shard.keyspace(), here.engineBytes(), Long::sum));
      }
    }
    var family =
        new GaugeMetricFamily(
            "kvorum_keyspace_bytes",
            "Size of the engines of a keyspace's replicas here.",
            List.of("keyspace"));
    bytes.forEach((keyspace, size) -> family.addMetric(List.of(keyspace), size));
    return family;
  }

  /**
   * Every node has a sample for every shard that owns keys. So the maximum over all nodes is 0 for
   * a shard without a leader, even if none of its replicas runs; and a node that is cut off doesn't
   * change it.
   */
  private MetricFamilySamples leadersKnown(List<ShardStatus> shards) {
    Set<Long> owners =
        cluster.state().stream()
            .flatMap(
                state ->
                    state.shards().stream()
                        .filter(shard -> shard.phase().owns() && !state.isLeaderless(shard)))
            .map(ShardDescriptor::id)
            .collect(Collectors.toSet());
    var family =
        new GaugeMetricFamily(
            "kvorum_raft_leader_known",
            "1 where a replica here knows the shard's leader; 0 on all other nodes.",
            BY_SHARD);
    for (ShardStatus shard : shards) {
      if (owners.contains(shard.id())) {
        family.addMetric(labels(shard), shard.leaderNode().isPresent() ? 1 : 0);
      }
    }
    return family;
  }

  private static List<String> labels(ShardStatus shard) {
    return List.of(id(shard.id()), shard.keyspace());
  }

  private static String id(long id) {
    return Labels.id(id);
  }
}
