package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.ManualPage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@link ManualLiveTest} finds in the manual. This needs no API server. */
class ManualExamplesTest {

  @Test
  void eachExampleOfTheManualHasItsPlace() throws IOException {
    List<Example> all =
        ManualExamples.all().stream().flatMap(each -> each.examples().stream()).toList();
    assertEquals(
        List.of(),
        all.stream().filter(Example.Unplaced.class::isInstance).toList(),
        "no test applies these: correct them, or list them in ExampleExceptions");
    assertTrue(all.stream().anyMatch(each -> each.text().contains("incrementSchedule")));
  }

  @Test
  void commandsThatChangeSomethingAreTakenWhole() {
    List<String> commands =
        List.of(
            "kubectl -n shop patch kv demo -p '\nspec:\n  shards: 8' # it's YAML",
            "kubectl apply -f - <<END\nkind: KVUser\nEND",
            "microk8s kubectl create secret generic a \\\n  -o yaml |\n  kubectl apply -f -");
    assertEquals(
        commands.stream().map(Example.Kubectl::new).toList(),
        in("sh", String.join("\nkubectl get kv\n", commands)));
  }

  @Test
  void fragmentsAreKnownByTheirFields() {
    assertTrue(only("yaml", "spec: {shards: 8, replicas: 5}").text().contains("KVCluster"));
    assertTrue(only("yaml", "spec: {cluster: demo, prefix: a}").text().contains("KVRestore"));
    assertInstanceOf(Example.Chart.class, only("yaml", "operator: {replicas: 1}"));
  }

  @Test
  void whatIsUnknownIsNotPassedOver() {
    assertInstanceOf(Example.Unplaced.class, only("yaml", "spec: {shard: 8}"));
    assertInstanceOf(Example.Unplaced.class, only("yaml", "colour: blue"));
    assertInstanceOf(Example.Unplaced.class, only("bash", "kubectl scale kv demo --replicas 5"));
    assertInstanceOf(Example.Unplaced.class, only("sh", "cat a | kubectl apply -f -"));
  }

  private static Example only(String language, String block) {
    List<Example> found = in(language, block);
    assertEquals(1, found.size(), found::toString);
    return found.getFirst();
  }

  private static List<Example> in(String language, String block) {
    return ManualExamples.in(new ManualPage.Code("", language, block));
  }
}
