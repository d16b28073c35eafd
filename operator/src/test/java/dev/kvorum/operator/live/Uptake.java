package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Checks that the operator has taken up all of Kvorum's resources in a namespace. */
final class Uptake {

  /** The round after the first is the first to see the objects that a change has brought. */
  private static final int FURTHER_ROUNDS = 2;

  private final ExampleNamespace namespace;
  private final LiveOperator operator;
  private List<String> checked = List.of();

  Uptake(ExampleNamespace namespace) {
    this.namespace = namespace;
    this.operator = namespace.operator();
  }

  void await() {
    List<String> specs =
        resources()
            .map(each -> each.getMetadata().getUid() + " " + each.getMetadata().getGeneration())
            .toList();
    if (specs.equals(checked)) {
      return;
    }
    until("each status is of its spec", () -> resources().allMatch(Uptake::isObserved));
    for (int round = 0; round < FURTHER_ROUNDS && hasCluster(); round++) {
      int before = rounds();
      wake(before);
      until("the operator reconciles again", () -> rounds() > before);
    }
    assertFalse(
        operator.metrics().contains("\"LookFailed\""),
        () -> "a reconciliation has failed: " + yaml());
    assertEquals(
        List.of(),
        resources().flatMap(each -> condition(each, "Accepted", "False").stream()).toList(),
        "the operator refuses a spec");
    checked = specs;
  }

  void awaitReady() {
    until(
        "the cluster is ready",
        () -> all("KVCluster").anyMatch(each -> condition(each, "Ready", "True").isPresent()));
  }

  boolean hasCluster() {
    return all("KVCluster").findAny().isPresent();
  }

  private void until(String claim, BooleanSupplier holds) {
    Eventually.that(
        claim, () -> holds.getAsBoolean() || !operator.refusedStatuses().isEmpty(), this::yaml);
    assertEquals(List.of(), operator.refusedStatuses(), "the API server refuses a status");
  }

  private int rounds() {
    return operator.statusWrites("kvclusters");
  }

  /** Starts a round now, for which an idle cluster would wait for seconds. */
  private void wake(int round) {
    String patch = "{\"metadata\":{\"annotations\":{\"round\":\"%d\"}}}".formatted(round);
    namespace
        .client()
        .apps()
        .statefulSets()
        .inNamespace(namespace.name())
        .resources()
        .forEach(set -> set.patch(PatchContext.of(PatchType.JSON_MERGE), patch));
  }

  private static boolean isObserved(GenericKubernetesResource resource) {
    return resource.get("status", "observedGeneration") instanceof Number observed
        && observed.longValue() == resource.getMetadata().getGeneration();
  }

  private static Optional<Map<String, Object>> condition(
      GenericKubernetesResource resource, String type, String status) {
    List<Map<String, Object>> conditions = resource.get("status", "conditions");
    return Stream.ofNullable(conditions)
        .flatMap(List::stream)
        .filter(each -> type.equals(each.get("type")) && status.equals(each.get("status")))
        .findAny();
  }

  private String yaml() {
    return Serialization.asYaml(
        resources().map(GenericKubernetesResource::getAdditionalProperties).toList());
  }

  private Stream<GenericKubernetesResource> resources() {
    return Stream.of("KVCluster", "KVKeyspace", "KVUser", "KVRestore").flatMap(this::all);
  }

  private Stream<GenericKubernetesResource> all(String kind) {
    var definition =
        new ResourceDefinitionContext.Builder()
            .withGroup("kvorum.dev")
            .withVersion("v1alpha1")
            .withKind(kind)
            .withNamespaced(true);
    return namespace
        .client()
        .genericKubernetesResources(definition.build())
        .inNamespace(namespace.name())
        .list()
        .getItems()
        .stream();
  }
}
