package dev.kvorum.operator.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alerts and the dashboard that come with the chart. */
class MonitoringTest {

  private static final String ALERTS = "helm/kvorum/files/alerts.yaml";
  private static final String RUNBOOK = "docs/reference/alerts.md";
  private static final String DASHBOARD = "helm/kvorum/files/dashboard.json";

  private static final Pattern METRIC = Pattern.compile("\\bkvorum_\\w+");

  /** Series of a histogram. */
  private static final Pattern SERIES = Pattern.compile("_(bucket|count|sum)$");

  /** Variables of the dashboard, and an interval that Grafana replaces. */
  private static final Map<String, String> VARIABLES =
      Map.of("$namespace", "shop", "$cluster", "shop/orders", "$__rate_interval", "2m");

  @TempDir Path scratch;

  @Test
  void chartRendersThePlainRulesAsAPrometheusRule() throws Exception {
    JsonNode rule =
        rendered(
            "PrometheusRule",
            "alerts.enabled=true",
            "alerts.namespace=monitoring",
            "alerts.labels.release=prometheus");
    assertEquals(Yaml.file(ALERTS), rule.path("spec"));
    assertEquals("monitoring", rule.at("/metadata/namespace").asText());
    assertEquals("prometheus", rule.at("/metadata/labels/release").asText());
  }

  @Test
  void chartRendersTheDashboardForTheSidecar() throws Exception {
    JsonNode map =
        rendered(
            "ConfigMap", "dashboard.enabled=true", "dashboard.annotations.grafana_folder=Stores");
    assertEquals(
        Yaml.file(DASHBOARD), Yaml.documents(map.at("/data/kvorum.json").asText()).getFirst());
    assertEquals("kvorum-system", map.at("/metadata/namespace").asText());
    assertEquals("1", map.at("/metadata/labels/grafana_dashboard").asText());
    assertEquals("Stores", map.at("/metadata/annotations/grafana_folder").asText());
  }

  /** The nodes' own tests compare docs/reference/metrics.md with their real metrics. */
  @Test
  void everyMetricThatIsQueriedIsDocumented() throws IOException {
    String documented = Yaml.text("docs/reference/metrics.md");
    List<String> queries = new ArrayList<>(dashboardQueries());
    alerts().forEach(alert -> queries.add(alert.path("expr").asText()));
    TreeSet<String> unknown =
        queries.stream()
            .flatMap(query -> METRIC.matcher(query).results())
            .map(found -> SERIES.matcher(found.group()).replaceFirst(""))
            .filter(metric -> !documented.contains("`" + metric + "`"))
            .filter(metric -> !documented.contains("`" + metric + "{"))
            .collect(Collectors.toCollection(TreeSet::new));
    assertTrue(queries.size() > 40, queries.toString());
    assertEquals(new TreeSet<>(), unknown);
  }

  @Test
  void everyAlertSaysWhatIsWrongAndTheManualWhatToDo() throws IOException {
    String manual = Yaml.text(RUNBOOK);
    TreeSet<String> names = new TreeSet<>();
    for (JsonNode alert : alerts()) {
      String name = alert.path("alert").asText();
      names.add(name);
      assertTrue(alert.has("for"), name);
      assertTrue(
          List.of("critical", "warning").contains(alert.at("/labels/severity").asText()), name);
      assertFalse(alert.at("/annotations/summary").asText().isBlank(), name);
      assertFalse(alert.at("/annotations/description").asText().isBlank(), name);
      assertEquals(RUNBOOK, alert.at("/annotations/runbook").asText(), name);
    }
    TreeSet<String> documented =
        Pattern.compile("^\\| `(Kvorum\\w+)` \\|", Pattern.MULTILINE)
            .matcher(manual.substring(0, manual.indexOf("## Warnings without an alert")))
            .results()
            .map(row -> row.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(names, documented);
  }

  @Test
  @Tag("slow")
  void alertsFireAndEndAsTheirScenariosSay() throws Exception {
    succeeds("when alerts fire", "test", "rules", "src/test/resources/chart/alerts-test.yaml");
  }

  @Test
  void queriesOfTheDashboardAreValid() throws Exception {
    StringBuilder rules = new StringBuilder("groups:\n- name: dashboard\n  rules:\n");
    int number = 0;
    for (String query : dashboardQueries()) {
      rules.append("  - record: query:%d\n    expr: |\n      %s\n".formatted(number++, query));
    }
    Path file = scratch.resolve("rules.yaml");
    Files.writeString(file, rules);
    succeeds("whether a query is valid", "check", "rules", file.toString());
  }

  private void succeeds(String purpose, String... arguments) throws Exception {
    Program.Answer answer = Program.orSkip("promtool", purpose, scratch).run(List.of(arguments));
    assertEquals(0, answer.exit(), answer.out() + answer.err());
  }

  private JsonNode rendered(String kind, String... values) throws Exception {
    Program.Answer answer = Helm.orSkip(scratch).template(values);
    assertEquals(0, answer.exit(), answer.err());
    List<JsonNode> found =
        Yaml.documents(answer.out()).stream()
            .filter(each -> each.path("kind").asText().equals(kind))
            .toList();
    assertEquals(1, found.size(), kind);
    return found.getFirst();
  }

  private static List<JsonNode> alerts() throws IOException {
    List<JsonNode> alerts = new ArrayList<>();
    for (JsonNode group : Yaml.file(ALERTS).path("groups")) {
      group.path("rules").forEach(alerts::add);
    }
    return alerts;
  }

  private static List<String> dashboardQueries() throws IOException {
    List<String> queries = new ArrayList<>();
    for (JsonNode text : Yaml.file(DASHBOARD).findValues("expr")) {
      String query = text.asText();
      for (var variable : VARIABLES.entrySet()) {
        query = query.replace(variable.getKey(), variable.getValue());
      }
      queries.add(query);
    }
    return queries;
  }
}
