package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.client.admin.TopInfo.Counts;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The requests of each user since the node started. */
final class UserCollector extends Collector {
  private final Supplier<Map<String, Counts>> totals;
  private final Supplier<List<String>> throttled;

  UserCollector(Supplier<Map<String, Counts>> totals, Supplier<List<String>> throttled) {
    this.throttled = throttled;
    this.totals = totals;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    List<String> label = List.of("user");
    var requests =
        new CounterMetricFamily(
            "kvorum_user_requests_total", "Requests for keys, and lines of batches.", label);
    var bytes =
        new CounterMetricFamily(
            "kvorum_user_bytes_total",
            "Bodies of requests for keys, and of their responses.",
            label);
    var refusals =
        new CounterMetricFamily(
            "kvorum_user_refusals_total",
            "Requests and lines that got 403, 429, 503 or 507.",
            label);
    var isThrottled =
        new GaugeMetricFamily(
            "kvorum_user_throttled",
            "1 while the node slows the user down, as its processors are overloaded.",
            label);
    List<String> throttledUsers = throttled.get();
    totals
        .get()
        .forEach(
            (user, counts) -> {
              requests.addMetric(List.of(user), (double) counts.requests());
              bytes.addMetric(List.of(user), (double) counts.bytes());
              refusals.addMetric(List.of(user), (double) counts.refusals());
              isThrottled.addMetric(List.of(user), throttledUsers.contains(user) ? 1 : 0);
            });
    return List.of(requests, bytes, refusals, isThrottled);
  }
}
