package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.shard.route.TransactionStats;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.Locale;

/** The metrics of transactions across shards, read at each scrape. */
final class TransactionCollector extends Collector {
  private final TransactionStats stats;

  TransactionCollector(TransactionStats stats) {
    this.stats = stats;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var ended =
        new CounterMetricFamily(
            "kvorum_transactions",
            "Atomic batches across shards that this node has coordinated.",
            List.of("outcome"));
    for (TransactionStats.End end : TransactionStats.End.values()) {
      ended.addMetric(List.of(end.name().toLowerCase(Locale.ROOT)), (double) stats.ended(end));
    }
    long oldestMillis =
        stats.oldestLocks().values().stream()
            .mapToLong(TransactionStats.OldestLock::ageMillis)
            .max()
            .orElse(0);
    return List.of(
        ended,
        new CounterMetricFamily(
            "kvorum_transaction_restarts",
            "Further attempts of such batches, mostly after a conflict.",
            (double) stats.restarts()),
        new GaugeMetricFamily(
            "kvorum_oldest_lock_seconds",
            "Age of the oldest lock that recovery works on, in the shards that this node leads.",
            oldestMillis / 1000.0));
  }
}
