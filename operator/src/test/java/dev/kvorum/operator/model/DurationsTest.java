package dev.kvorum.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVClusterSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {

  @ParameterizedTest
  @CsvSource({
    "1h30m,90m",
    "1m0s,1m",
    "1.5s,1500ms",
    "720h0m0s,720h",
    "0.5h,30m",
    "500µs,1ms",
    "719h59m59.5s,720h",
    "60s,60s",
    "0100ms,0100ms"
  })
  void nodesGetOneUnitAndFormerValuesStay(String given, String sent) {
    KVClusterSpec spec = spec(given);
    assertEquals(sent, NodeEnvironment.of(spec).getFirst().getValue());
    assertEquals(PodTemplateName.of(spec(sent)), PodTemplateName.of(spec));
  }

  @ParameterizedTest
  @CsvSource({"1.5s,1500ms", "1m30s,1m30s", "1w,1w"})
  void prometheusGetsNoFraction(String given, String sent) {
    var monitor = PodMonitoring.of(Samples.cluster("metrics: {interval: " + given + "}"));
    assertEquals(sent, monitor.orElseThrow().get("spec", "podMetricsEndpoints", 0, "interval"));
  }

  private static KVClusterSpec spec(String duration) {
    return Samples.cluster("config: {finish-upgrade-after: " + duration + "}").getSpec();
  }
}
