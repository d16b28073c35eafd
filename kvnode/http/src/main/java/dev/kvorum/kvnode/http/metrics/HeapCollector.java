package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.function.ToLongFunction;

/** The metrics of a node's heap budget, read at each scrape. */
final class HeapCollector extends Collector {
  private final HeapBudget heap;

  HeapCollector(HeapBudget heap) {
    this.heap = heap;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    return List.of(
        new GaugeMetricFamily(
            "kvorum_heap_budget_bytes", "Heap for all shares together.", (double) heap.bytes()),
        ofShares(
            "kvorum_heap_share_used_bytes",
            "Heap that a share has reserved.",
            HeapAccount::usedBytes),
        ofShares(
            "kvorum_heap_share_limit_bytes",
            "Heap that a share gets if the others use little.",
            HeapAccount::limitBytes),
        ofShares(
            "kvorum_heap_share_free_bytes",
            "Heap that a share could still reserve.",
            HeapAccount::freeBytes));
  }

  private GaugeMetricFamily ofShares(String name, String help, ToLongFunction<HeapAccount> bytes) {
    var family = new GaugeMetricFamily(name, help, List.of("share"));
    for (HeapShare share : HeapShare.values()) {
      family.addMetric(List.of(share.label()), (double) bytes.applyAsLong(heap.account(share)));
    }
    return family;
  }
}
