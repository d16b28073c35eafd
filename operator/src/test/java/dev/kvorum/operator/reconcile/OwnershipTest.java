package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether an object with a name of the cluster {@code orders} belongs to it. */
class OwnershipTest {

  private static final String OURS =
      "labels: {app.kubernetes.io/name: kvorum, app.kubernetes.io/instance: orders}";

  private static final KVCluster CLUSTER =
      read(
          KVCluster.class,
          """
          apiVersion: kvorum.dev/v1alpha1
          kind: KVCluster
          metadata: {name: orders, namespace: shop, uid: now}
          """);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "the cluster's own           | true  | kvorum.dev/v1alpha1 | KVCluster  | orders | now",
        "a former cluster's          | true  | kvorum.dev/v1alpha1 | KVCluster  | orders | before",
        "by a later version          | true  | kvorum.dev/v1       | KVCluster  | orders | before",
        "that of the cluster orde    | false | kvorum.dev/v1alpha1 | KVCluster  | orde   | other",
        "that of a Deployment        | false | apps/v1             | Deployment | orders | other",
        "that of another's KVCluster | false | example.org/v1      | KVCluster  | orders | other",
      })
  void isToldByItsOwner(
      String what, boolean ours, String apiVersion, String kind, String name, String uid) {
    String owner =
        "ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %s}]"
            .formatted(apiVersion, kind, name, uid);
    assertEquals(ours, Ownership.belongsTo(CLUSTER, service(owner)), what);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "an application's, without labels | false | annotations: {}",
        "an application's                 | false | labels: {app.kubernetes.io/instance: orders}",
        "another cluster's, orphaned      | false | labels: {app.kubernetes.io/name: kvorum,"
            + " app.kubernetes.io/instance: orde}",
        "the cluster's, orphaned          | true  | " + OURS,
      })
  void isToldByItsLabelsWhereItHasNoOwner(String what, boolean ours, String metadata) {
    assertEquals(ours, Ownership.belongsTo(CLUSTER, service(metadata)), what);
  }

  @Test
  void statefulSetOfAnApplicationIsLeftAlone() {
    StepOutcome stepOutcome = inTheWay("annotations: {}", "data: {cluster.json: x}").orElseThrow();
    assertEquals("NameTaken", stepOutcome.reason());
    assertEquals(StepOutcome.Phase.REFUSED, stepOutcome.phase());
    assertTrue(
        stepOutcome.message().startsWith("StatefulSet orders exists"), stepOutcome.message());
  }

  @Test
  void statefulSetOfAFormerClusterIsWaitedFor() {
    String former =
        "ownerReferences: [{apiVersion: kvorum.dev/v1alpha1, kind: KVCluster, name: orders, uid:"
            + " before}]";
    assertEquals(
        StepOutcome.Phase.WAITING,
        inTheWay(former, "data: {cluster.json: x}").orElseThrow().phase());
    assertEquals(
        StepOutcome.Phase.WAITING,
        inTheWay(OURS + "\n  deletionTimestamp: now", "data: {cluster.json: x}")
            .orElseThrow()
            .phase());
    assertEquals(Optional.empty(), inTheWay(OURS, "data: {cluster.json: x}"));
  }

  @Test
  void configMapThatIsNoRecordIsNotTakenForOne() {
    assertEquals("NameTaken", inTheWay(OURS, "immutable: false").orElseThrow().reason());
    assertEquals("NameTaken", inTheWay(OURS, "data: {other: x}").orElseThrow().reason());
  }

  private static Optional<StepOutcome> inTheWay(String setMetadata, String record) {
    StatefulSet set =
        read(
            StatefulSet.class,
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: orders\n  " + setMetadata);
    ConfigMap map =
        read(
            ConfigMap.class,
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: orders-bootstrap}\n" + record);
    return Ownership.findConflict(
        CLUSTER,
        new Observation(
            new ObservedState(
                Optional.empty(),
                OptionalInt.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.empty()),
            Optional.of(set),
            Optional.of(map),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            Optional.of(List.of())));
  }

  private static HasMetadata service(String metadata) {
    return read(
        Service.class, "apiVersion: v1\nkind: Service\nmetadata:\n  name: orders\n  " + metadata);
  }

  private static <T extends HasMetadata> T read(Class<T> type, String yaml) {
    return Serialization.unmarshal(yaml, type);
  }
}
