package dev.kvorum.kvnode.http.metrics;

import dev.kvorum.kvnode.tls.CertificateStatus;
import dev.kvorum.kvnode.tls.LiveTls;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;

/** The metrics of a node's certificate, read at each scrape. */
final class CertificateCollector extends Collector {

  private final LiveTls tls;

  CertificateCollector(LiveTls tls) {
    this.tls = tls;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    CertificateStatus status = tls.status();
    return List.of(
        new GaugeMetricFamily(
                "kvorum_certificate_expiry_timestamp_seconds",
                "The earliest end on the chain of the node's certificate, and among its CAs.",
                List.of("certificate"))
            .addMetric(List.of("node"), (double) status.notAfter().getEpochSecond())
            .addMetric(List.of("ca"), (double) status.caNotAfter().getEpochSecond()),
        new GaugeMetricFamily(
            "kvorum_certificate_files_usable",
            "0 while the node can't use its TLS files, and goes on with the former ones.",
            status.problem().isEmpty() ? 1 : 0));
  }
}
