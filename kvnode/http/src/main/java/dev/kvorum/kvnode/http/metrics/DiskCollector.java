package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.log.Wal;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;

/** The metrics of a node's disk budget, read at each scrape. */
final class DiskCollector extends Collector {
  private final Wal wal;

  DiskCollector(Wal wal) {
    this.wal = wal;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    DiskSpaceMonitor space = wal.space();
    return List.of(
        gauge(
            "kvorum_disk_state", "0 with room, 1 low, 2 full, 3 exhausted.", level(space.space())),
        gauge(
            "kvorum_disk_low_bytes",
            "Free space below which puts are refused.",
            space.limits().lowBytes()),
        gauge(
            "kvorum_disk_log_share_bytes",
            "Size of all entries above which logs are compacted.",
            space.logShareBytes()),
        gauge(
            "kvorum_disk_log_files_bytes", "Size of the log's segments in use.", wal.fileBytes()));
  }

  private static int level(DiskSpace space) {
    return switch (space) {
      case OK -> 0;
      case LOW -> 1;
      case FULL -> 2;
      case EXHAUSTED -> 3;
    };
  }

  private static GaugeMetricFamily gauge(String name, String help, long value) {
    return new GaugeMetricFamily(name, help, (double) value);
  }
}
