package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.status.StandbyStatus;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;

/**
 * The metrics of standbys, computed from this node's map and date at each scrape. Every node has
 * them, so the lag also grows while meta has no leader.
 */
final class StandbyCollector extends Collector {

  private final ClusterControl cluster;

  StandbyCollector(ClusterControl cluster) {
    this.cluster = cluster;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var lags =
        new GaugeMetricFamily(
            "kvorum_standby_lag_seconds",
            "Age of a standby's data; during its first copy, the time since that began.",
            List.of("keyspace", "standby"));
    var phases =
        new GaugeMetricFamily(
            "kvorum_standby_phase",
            "1 for the phase that a standby is in.",
            List.of("keyspace", "standby", "phase"));
    long now = cluster.nowMillis();
    for (Keyspace keyspace : cluster.state().map(StandbyStatus::listed).orElse(List.of())) {
      StandbyInfo info = StandbyStatus.of(keyspace, now);
      if (!info.isPromoted()) {
        lags.addMetric(
            List.of(info.name(), info.id()),
            StandbyStatus.behindMillis(keyspace.standby(), now) / MILLISECONDS_PER_SECOND);
      }
      for (String phase : StandbyStatus.PHASES) {
        phases.addMetric(
            List.of(info.name(), info.id(), phase), phase.equals(info.phase()) ? 1 : 0);
      }
    }
    return List.of(lags, phases);
  }
}
