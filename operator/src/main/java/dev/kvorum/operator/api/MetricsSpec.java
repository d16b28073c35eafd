package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Map;

/** How metrics are collected. */
@ValidationRule(
    value =
        "!has(self.interval) || (self.interval != '' && self.interval.matches('"
            + DurationFormat.PROMETHEUS
            + "|"
            + DurationFormat.GO
            + "'))",
    message = "metrics.interval must be a duration with its unit, as 30s or 1m")
@JsonIgnoreProperties(ignoreUnknown = true)
public record MetricsSpec(
    @JsonPropertyDescription("Make a PodMonitor where its CRD exists.") @Default("true")
        Boolean podMonitor,
    @JsonPropertyDescription("How often Prometheus scrapes the nodes.")
        @Default("30s")
        @Size(max = 32)
        String interval,
    @JsonPropertyDescription("Labels of the PodMonitor, by which a Prometheus selects it.")
        Map<String, String> labels) {

  public MetricsSpec {
    podMonitor = podMonitor == null || podMonitor;
    interval = interval == null ? "30s" : interval;
    labels = labels == null ? Map.of() : labels;
  }
}
