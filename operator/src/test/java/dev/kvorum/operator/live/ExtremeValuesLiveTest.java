package dev.kvorum.operator.live;

import static dev.kvorum.operator.live.RawResource.condition;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.operator.api.ExtremeValue;
import dev.kvorum.operator.chart.ReleasedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Each extreme value of each field is refused by the API server, works, or is reported on its own
 * resource, while the cluster {@code kv} goes on being reconciled. A value works if the operator
 * accepts it, and the API server accepts the objects that the operator makes of it. Those of
 * clusters and restores are only dry runs.
 *
 * <p>{@code -Dextreme.field=backup} chooses the cases whose kind, field or value has that pattern.
 */
@ExtendWith(K3s.class)
@Isolated("other clusters would go by the CRDs of the last release")
class ExtremeValuesLiveTest {

  private static final Pattern CHOSEN = Pattern.compile(System.getProperty("extreme.field", ""));
  private static final Pattern FIELD = Pattern.compile("spec(\\.\\w+|\\[\\d+])+");

  /** The healthy cluster is changed after so many batches. */
  private static final int ROUND = 10;

  /** More would not fit into one resource. */
  private static final int LONG_VALUES_MAX = 10;

  private final List<ExtremeValue> cases =
      ExtremeValue.allOf("spec").stream()
          .filter(each -> CHOSEN.matcher(each.toString()).find())
          .toList();

  private final List<String> faults = new ArrayList<>();
  private final Map<String, Integer> outcomes = new TreeMap<>();

  /** The cases that must have a warning, by the resource's name and the reason. */
  private final Map<String, List<ExtremeValue>> reported = new LinkedHashMap<>();

  /** The values that work, without those of fields that the installed CRD lacks. */
  private final List<ExtremeValue> accepted = new ArrayList<>();

  private final List<RawResource> stored = new ArrayList<>();
  private int resources;

  @AfterEach
  void takeCrdsBack(LiveCluster healthy, K3s.Server server) {
    ReleasedCrds.upgrade(server, healthy);
  }

  @Test
  void withTheCurrentCrds(LiveCluster healthy) throws IOException {
    tryAll(healthy, cases);
    List<ExtremeValue> unreadable =
        reported.entrySet().stream()
            .filter(each -> each.getKey().endsWith(" InvalidSpec"))
            .flatMap(each -> each.getValue().stream())
            .filter(each -> !each.hasLongKey())
            .toList();
    assertEquals(List.of(), unreadable, "the CRDs refuse what the operator can't read");
  }

  /** The other test has given the operator all values that the current CRDs accept. */
  @Test
  void withTheLaxerCrdsOfAnEarlierRelease(
      LiveCluster healthy, K3s.Server server, @TempDir Path folder) throws Exception {
    List<ExtremeValue> refusedNow =
        cases.stream().filter(each -> RawResource.refusal(healthy, each).isPresent()).toList();
    ReleasedCrds.install(server, healthy, ReleasedFiles.FIFTH.extract(folder));
    tryAll(healthy, refusedNow);
    // The API server accepts a StatefulSet with volumes of no size, but creates none of them.
    accepted.removeIf(each -> each.toString().equals("KVCluster spec.storage.size = \"0\""));
    // A keyspace waits for a cluster that is missing, also for one whose name no cluster can have.
    accepted.removeIf(each -> each.toString().startsWith("KVKeyspace spec.cluster = "));
    assertEquals(List.of(), accepted, "the current CRDs accept what has worked");
  }

  private void tryAll(LiveCluster healthy, List<ExtremeValue> chosen) throws IOException {
    List<ExtremeValue> admitted = new ArrayList<>();
    for (ExtremeValue extreme : chosen) {
      RawResource.refusal(healthy, extreme)
          .ifPresentOrElse(message -> checkRefusal(extreme, message), () -> admitted.add(extreme));
    }
    healthy.create(3);
    try (LiveOperator operator = healthy.startOperator()) {
      healthy.awaitDesiredState();
      for (var round : batches(admitted).stream().gather(Gatherers.windowFixed(ROUND)).toList()) {
        round.forEach(batch -> tryBatch(healthy, batch));
        endRound(healthy);
      }
      assertTrue(operator.isHealthy());
      assertEquals(List.of(), operator.refusedStatuses());
    }
    checkEvents(healthy);
    System.out.printf("%d values in %d resources: %s%n", chosen.size(), resources, outcomes);
    assertEquals("", String.join("\n", faults));
  }

  private void checkRefusal(ExtremeValue extreme, String message) {
    outcomes.merge("refused by the API server", 1, Integer::sum);
    String causes = message.substring(message.indexOf(':') + 1);
    if (!causes.contains(extreme.path().get(Math.min(1, extreme.path().size() - 1)))) {
      faults.add("%s: the refusal doesn't name the field: %.400s".formatted(extreme, message));
    }
  }

  /** The reconciliation of a cluster is costly, so values of different fields share a cluster. */
  private static List<List<ExtremeValue>> batches(List<ExtremeValue> extremes) {
    List<List<ExtremeValue>> batches = new ArrayList<>();
    for (ExtremeValue extreme : extremes) {
      batches.stream()
          .filter(_ -> extreme.kind().equals("KVCluster"))
          .filter(batch -> batch.stream().allMatch(extreme::goesWith))
          .filter(batch -> batch.stream().filter(ExtremeValue::isLong).count() < LONG_VALUES_MAX)
          .findFirst()
          .ifPresentOrElse(
              batch -> batch.add(extreme), () -> batches.add(new ArrayList<>(List.of(extreme))));
    }
    return batches;
  }

  /** One value may hide the others, so those that a refusal doesn't name are tried again. */
  private void tryBatch(LiveCluster healthy, List<ExtremeValue> batch) {
    String kind = batch.getFirst().kind();
    boolean hasPods = Set.of("KVCluster", "KVRestore").contains(kind);
    var resource =
        new RawResource(healthy, kind, (hasPods ? LiveOperator.DRY_RUN : "case-") + ++resources);
    Optional<String> conflict = resource.create(ExtremeValue.inContext(batch));
    if (conflict.isPresent()) {
      tryHalves(healthy, batch, conflict.get());
      return;
    }
    stored.add(resource);
    JsonNode created = resource.read();
    Optional<JsonNode> problem = problem(resource.awaitStatus());
    if (problem.isEmpty() || problem.get().path("reason").asText().equals("ApplyRefused")) {
      resource.delete(); // the operator would repeat its dry runs, up to twice a second
    }
    if (problem.isEmpty()) {
      outcomes.merge("accepted", batch.size(), Integer::sum);
      batch.stream().filter(each -> each.isIn(created)).forEach(accepted::add);
      return;
    }
    String reason = problem.get().path("reason").asText();
    String message = problem.get().path("message").asText();
    Map<Boolean, List<ExtremeValue>> isNamed =
        batch.stream().collect(Collectors.partitioningBy(each -> namesField(message, each)));
    if (isNamed.get(true).isEmpty() || reason.endsWith("Failed")) {
      tryHalves(healthy, batch, reason + ": " + message);
      return;
    }
    outcomes.merge(reason, isNamed.get(true).size(), Integer::sum);
    reported.put(resource.name() + " " + reason, isNamed.get(true));
    if (!isNamed.get(false).isEmpty()) {
      tryBatch(healthy, isNamed.get(false));
    }
  }

  private void tryHalves(LiveCluster healthy, List<ExtremeValue> batch, String unexplained) {
    if (batch.size() == 1) {
      faults.add("%s is not reported as it should: %.600s".formatted(batch, unexplained));
    } else {
      tryBatch(healthy, batch.subList(0, batch.size() / 2));
      tryBatch(healthy, batch.subList(batch.size() / 2, batch.size()));
    }
  }

  /** The condition that reports a failure or a refusal. A KVRestore has no {@code Accepted}. */
  private static Optional<JsonNode> problem(JsonNode status) {
    return status
        .path("conditions")
        .valueStream()
        .filter(each -> each.path("reason").asText().matches(".*Failed|Stuck|InvalidSpec"))
        .findFirst()
        .or(
            () ->
                Optional.of(condition(status, "Accepted"))
                    .filter(found -> found.path("status").asText().equals("False")));
  }

  /** Changes the healthy cluster while the unusable resources exist, and then deletes those. */
  private void endRound(LiveCluster healthy) {
    healthy.patchSpec("{\"allowInterruption\":%s}".formatted(!healthy.spec().allowInterruption()));
    healthy.await("Ready", true);
    stored.forEach(RawResource::delete);
    stored.forEach(RawResource::awaitGone);
    stored.clear();
  }

  /**
   * The message has the field's path, or that of an object around the field or of a field in it.
   * Nodes name a setting without its path.
   */
  private static boolean namesField(String message, ExtremeValue extreme) {
    return FIELD
            .matcher(message)
            .results()
            .map(MatchResult::group)
            .anyMatch(named -> isIn(extreme.field(), named) || isIn(named, extreme.field()))
        || (!extreme.kind().equals("KVCluster")
            && message
                .toLowerCase(Locale.ROOT)
                .contains(extreme.path().getLast().toLowerCase(Locale.ROOT)));
  }

  private static boolean isIn(String field, String outer) {
    return field.equals(outer) || field.startsWith(outer + ".") || field.startsWith(outer + "[");
  }

  private void checkEvents(LiveCluster healthy) {
    Set<String> warnings =
        healthy
            .client()
            .v1()
            .events()
            .inNamespace(healthy.namespace())
            .withField("type", "Warning")
            .list()
            .getItems()
            .stream()
            .map(event -> event.getInvolvedObject().getName() + " " + event.getReason())
            .collect(Collectors.toSet());
    reported.forEach(
        (warning, extreme) -> {
          if (!warnings.contains(warning)) {
            faults.add(extreme + ": there is no Event " + warning);
          }
        });
  }
}
