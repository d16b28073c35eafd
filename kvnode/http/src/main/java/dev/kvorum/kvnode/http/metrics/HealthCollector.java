package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.health.KnownHealth;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;

/** The metrics of what this node knows to be wrong with itself, read at each scrape. */
final class HealthCollector extends Collector {
  private final KnownHealth known;

  HealthCollector(KnownHealth known) {
    this.known = known;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    NodeHealth health = known.own();
    long damaged = health.damaged().stream().filter(NodeHealth.DamagedReplica::isDamaged).count();
    return List.of(
        gauge(
            "kvorum_damaged_replicas",
            "Replicas here whose files are damaged or lost.",
            (double) damaged),
        gauge(
            "kvorum_log_damaged",
            "1 while the node waits to join anew, as its log is damaged.",
            health.isLogDamaged() ? 1 : 0),
        gauge(
            "kvorum_disk_hung",
            "1 while a write to the log has not returned for seconds.",
            health.disk() == NodeHealth.Disk.HUNG ? 1 : 0),
        gauge(
            "kvorum_broken_links",
            "Running nodes that this one can't reach.",
            health.cutOffFrom().size()),
        gauge(
            "kvorum_paused_ratio",
            "Part of the last ten seconds in which the process got no processor.",
            Math.min(1, health.pausedPercent() / 100.0)));
  }

  private static MetricFamilySamples gauge(String name, String help, double value) {
    return new GaugeMetricFamily(name, help, value);
  }
}
