package dev.kvorum.operator.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the chart's cluster gets an ingress. Kubernetes refuses a plain one for tokens. */
class ChartIngressTest {
  private static final String CLUSTER = "cluster.enabled=true";
  private static final String NONE = "{}";
  private static final String CLOSED =
      """
      {"metadata": {"annotations": {"kvorum.dev/closed-by-chart": "true"}}, "spec": {"ingress": {"enabled": %s}}}
      """;

  @TempDir Path scratch;

  @Test
  void aNewClosedClusterHasNoIngressAndTheNotesSayHowToGetOne() throws Exception {
    Helm helm = Helm.orSkip(scratch).seeing(NONE);

    assertFalse(hasIngress(helm, CLUSTER));
    String notes = helm.notes(CLUSTER);
    assertTrue(notes.contains("cluster.spec.ingress.tlsSecretName="), notes);
    assertTrue(notes.contains("port-forward"), notes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster.spec.ingress.plain=true",
        "cluster.spec.ingress.tlsSecretName=kv-example",
        "cluster.closed=false"
      })
  void aCertificateOrAChoiceBringsTheIngress(String value) throws Exception {
    Helm helm = Helm.orSkip(scratch).seeing(NONE);

    assertTrue(hasIngress(helm, CLUSTER, value));
    assertTrue(helm.notes(CLUSTER, value).contains("through your ingress controller"));
  }

  @Test
  void anUpgradeNeitherRemovesNorAddsAnIngressUnasked() throws Exception {
    Helm with = Helm.orSkip(scratch).seeing(CLOSED.formatted(true));
    Helm without = Helm.orSkip(scratch).seeing(CLOSED.formatted(false));

    assertTrue(hasIngress(with, CLUSTER));
    assertFalse(hasIngress(with, CLUSTER, "cluster.spec.ingress.enabled=false"));
    assertFalse(hasIngress(with, CLUSTER, "cluster.spec.ingress=null"));
    assertFalse(hasIngress(without, CLUSTER, "cluster.spec.access.mode=Open"));
  }

  /** Argo CD upgrades with helm template, and would remove the ingress of a running cluster. */
  @Test
  void aChartThatCannotSeeTheClusterKeepsTheIngress() throws Exception {
    assertTrue(hasIngress(Helm.orSkip(scratch), CLUSTER));
  }

  private static boolean hasIngress(Helm helm, String... values) throws Exception {
    Program.Answer answer = helm.template(values);
    assertEquals(0, answer.exit(), answer.err());
    return Yaml.documents(answer.out()).stream()
        .filter(object -> object.path("kind").asText().equals("KVCluster"))
        .findFirst()
        .orElseThrow()
        .at("/spec/ingress/enabled")
        .asBoolean();
  }
}
