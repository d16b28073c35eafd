package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.health.TimeStatus;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.function.Supplier;

/** The metrics of this node's clock and of long outages, read at each scrape. */
final class TimeCollector extends Collector {
  private final Supplier<TimeStatus> status;

  TimeCollector(Supplier<TimeStatus> status) {
    this.status = status;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    TimeStatus time = status.get();
    long outageMillis =
        time.undecided().stream().mapToLong(TimeStatus.ShardOutage::millis).max().orElse(0);
    return List.of(
        new GaugeMetricFamily(
            "kvorum_clock_offset_seconds",
            "How far this node's clock is ahead of the majority's date; negative if it is behind.",
            time.date().aheadMillis() / MILLISECONDS_PER_SECOND),
        new GaugeMetricFamily(
            "kvorum_date_disputed",
            "1 while this node hears a majority of the nodes, and no majority agrees on a plausible date.",
            time.date().disputed() ? 1 : 0),
        new GaugeMetricFamily(
            "kvorum_undecided_outage_seconds",
            "The longest outage that awaits a decision in a shard that this node leads.",
            outageMillis / MILLISECONDS_PER_SECOND));
  }
}
