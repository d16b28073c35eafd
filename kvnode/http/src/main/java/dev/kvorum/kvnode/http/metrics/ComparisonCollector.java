package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.OptionalLong;

/** Metrics of the comparison of replicas, read from this node's map at each scrape. */
final class ComparisonCollector extends Collector {
  private final ClusterControl cluster;

  ComparisonCollector(ClusterControl cluster) {
    this.cluster = cluster;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var suspects =
        new GaugeMetricFamily(
            "kvorum_suspect_replicas",
            "Replicas in the cluster that differ from the others, or can't be read.",
            List.<String>of());
    var age =
        new GaugeMetricFamily(
            "kvorum_comparison_age_seconds",
            "Age of the oldest comparison of a shard; +Inf while a shard has had none.",
            List.<String>of());
    cluster
        .state()
        .map(cluster.comparisons()::summary)
        .ifPresent(
            summary -> {
              suspects.addMetric(List.of(), suspects(summary));
              if (!summary.shards().isEmpty()) {
                age.addMetric(List.of(), ageSeconds(summary));
              }
            });
    return List.of(suspects, age);
  }

  private static int suspects(ComparisonSummary summary) {
    return summary.shards().stream().mapToInt(shard -> shard.suspects().size()).sum();
  }

  private double ageSeconds(ComparisonSummary summary) {
    OptionalLong oldest = summary.oldestAtMillis();
    return oldest.isPresent()
        ? Math.max(0, cluster.nowMillis() - oldest.getAsLong()) / 1000.0
        : Double.POSITIVE_INFINITY;
  }
}
