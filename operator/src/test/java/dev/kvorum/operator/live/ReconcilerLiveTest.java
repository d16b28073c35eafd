package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BootstrapRecordObject;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The objects and the status of a cluster at the API server, from its creation to its deletion. */
@ExtendWith(K3s.class)
class ReconcilerLiveTest {

  @Test
  void everythingIsMadeAndOwnedAndTheRecordBelongsToNobody(LiveCluster liveCluster)
      throws Exception {
    KVCluster cluster = liveCluster.create(3, "storage: {size: 1Gi}", "ingress: {enabled: true}");
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      for (Class<? extends HasMetadata> type : OperatorKinds.OWNED) {
        assertTrue(liveCluster.objects(type).findAny().isPresent(), type.getSimpleName());
        assertTrue(
            liveCluster
                .objects(type)
                .allMatch(each -> each.hasOwnerReferenceFor(cluster.getMetadata().getUid())),
            type.getSimpleName());
      }
      assertEquals(List.of("kv", "kv-peers"), liveCluster.names(Service.class));
      assertEquals(List.of("kv-bootstrap"), liveCluster.names(ConfigMap.class));
      assertEquals(List.of("kv-0", "kv-1", "kv-2"), liveCluster.names(Pod.class));
      ConfigMap record = liveCluster.record();
      assertTrue(record.getImmutable());
      assertEquals(List.of(), record.getMetadata().getOwnerReferences());
      assertTrue(
          record
              .getData()
              .get("cluster.json")
              .contains(liveCluster.kv().get().getStatus().clusterId()));
      assertTrue(
          liveCluster
              .objects(PersistentVolumeClaim.class)
              .allMatch(each -> each.getMetadata().getOwnerReferences().isEmpty()));
      assertEquals(1, unavailable(liveCluster));
      liveCluster.patchSpec("{\"ingress\":{\"enabled\":false}}");
      Eventually.that(
          "the Ingress goes",
          () -> liveCluster.objects(Ingress.class).findAny().isEmpty(),
          liveCluster::status);
    }
  }

  @Test
  void statusTellsOfTheGenerationThatWasSeenAndEventsOfEachStepOnce(LiveCluster liveCluster)
      throws Exception {
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      var status = liveCluster.kv().get().getStatus();
      assertEquals("3/3", status.nodesReady());
      assertEquals(4, status.shardCount());
      assertEquals(3, status.replicas());
      assertEquals(3, status.nodes().size());
      assertEquals(
          Set.of(
              "Ready",
              "Progressing",
              "Degraded",
              "Accepted",
              "Reconciling",
              "DisruptionAllowed",
              "ReplicasEqual",
              "Secured"),
          status.conditions().stream().map(Condition::getType).collect(Collectors.toSet()));
      liveCluster.patchSpec("{\"pause\":true}");
      liveCluster.await("Accepted", true);
      long generation = liveCluster.kv().get().getMetadata().getGeneration();
      assertTrue(generation > 1);
      for (Condition condition : liveCluster.kv().get().getStatus().conditions()) {
        assertEquals(generation, condition.getObservedGeneration(), condition.getType());
      }
      assertEquals("Paused", liveCluster.condition("Progressing").orElseThrow().getReason());
    }
    List<String> reasons = liveCluster.events().stream().map(Event::getReason).toList();
    for (String once : List.of("Scale", "Bootstrap", "AsWanted", "Paused")) {
      assertEquals(1, reasons.stream().filter(once::equals).count(), once + " in " + reasons);
    }
  }

  @Test
  void deletedClusterLeavesItsDataAndIsTakenUpAgain(LiveCluster liveCluster) throws Exception {
    KVCluster first = liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      String id = liveCluster.kv().get().getStatus().clusterId();
      List<Integer> nodes = liveCluster.nodes().ordinals();
      liveCluster.kv().delete();
      Eventually.that(
          "everything goes that the resource owns",
          () ->
              liveCluster.names(Pod.class).isEmpty()
                  && OperatorKinds.OWNED.stream()
                      .allMatch(type -> liveCluster.names(type).isEmpty()),
          () -> liveCluster.names(Pod.class));
      assertEquals(List.of("kv-bootstrap"), liveCluster.names(ConfigMap.class));
      assertEquals(
          List.of("data-kv-0", "data-kv-1", "data-kv-2"),
          liveCluster.names(PersistentVolumeClaim.class));
      KVCluster second = liveCluster.create(3);
      liveCluster.awaitDesiredState();
      assertNotEquals(first.getMetadata().getUid(), second.getMetadata().getUid());
      assertEquals(id, liveCluster.kv().get().getStatus().clusterId());
      assertEquals(nodes, liveCluster.nodes().ordinals());
      assertTrue(
          liveCluster.events().stream()
              .anyMatch(event -> event.getMessage().contains("its 3 nodes are adopted")));
    }
  }

  @Test
  void dataGoesWithTheClusterWhereThatIsWanted(LiveCluster liveCluster) throws Exception {
    liveCluster.create(3, "storage: {size: 1Gi, retain: Delete}");
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      Eventually.that(
          "volumes belong to the resource",
          () ->
              liveCluster
                  .objects(PersistentVolumeClaim.class)
                  .noneMatch(each -> each.getMetadata().getOwnerReferences().isEmpty()),
          liveCluster::status);
      liveCluster.kv().delete();
      Eventually.that(
          "record and volumes go",
          () ->
              liveCluster.record() == null
                  && liveCluster.names(PersistentVolumeClaim.class).isEmpty(),
          () -> liveCluster.names(PersistentVolumeClaim.class));
    }
  }

  @Test
  void clusterAppliedWhileTheFormerOnesDataGoesBeginsAnew(LiveCluster liveCluster)
      throws Exception {
    liveCluster.create(3, "storage: {size: 1Gi, retain: Delete}");
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      Set<String> former = uids(liveCluster);
      Eventually.that(
          "volumes belong to the resource",
          () ->
              liveCluster
                  .objects(PersistentVolumeClaim.class)
                  .noneMatch(each -> each.getMetadata().getOwnerReferences().isEmpty()),
          liveCluster::status);
      liveCluster.kv().delete();
      KVCluster second = liveCluster.create(3, "storage: {size: 1Gi, retain: Delete}");
      Eventually.that(
          "it is formed",
          () ->
              Optional.ofNullable(liveCluster.record())
                  .filter(record -> record.hasOwnerReferenceFor(second.getMetadata().getUid()))
                  .isPresent(),
          liveCluster::status);
      assertTrue(uids(liveCluster).stream().noneMatch(former::contains), "all volumes are new");
    }
  }

  @Test
  void restoredVolumesAreFoundByTheirNames(LiveCluster liveCluster) throws Exception {
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      delete(liveCluster);
      List<PersistentVolumeClaim> lost = liveCluster.objects(PersistentVolumeClaim.class).toList();
      lost.forEach(each -> liveCluster.client().resource(each).delete());
      Eventually.that(
          "no volume is left",
          () -> liveCluster.names(PersistentVolumeClaim.class).isEmpty(),
          lost::size);
      liveCluster.create(3);
      liveCluster.await("Accepted", false);
      assertEquals("DataGone", liveCluster.condition("Accepted").orElseThrow().getReason());
      lost.forEach(each -> liveCluster.client().resource(withoutLabels(each)).create());
      Eventually.that(
          "its nodes start", () -> liveCluster.names(Pod.class).size() == 3, liveCluster::status);
      assertEquals(
          3, liveCluster.names(PersistentVolumeClaim.class).size(), "they have labels again");
    }
  }

  private static PersistentVolumeClaim withoutLabels(PersistentVolumeClaim lost) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(lost.getMetadata().getName())
        .withNamespace(lost.getMetadata().getNamespace())
        .endMetadata()
        .withNewSpec()
        .withAccessModes(lost.getSpec().getAccessModes())
        .withResources(lost.getSpec().getResources())
        .endSpec()
        .build();
  }

  private static Set<String> uids(LiveCluster liveCluster) {
    return liveCluster
        .objects(PersistentVolumeClaim.class)
        .map(each -> each.getMetadata().getUid())
        .collect(Collectors.toSet());
  }

  @Test
  void clusterThatWasDeletedBeforeItFormedIsFormedWhenItIsAppliedAgain(LiveCluster liveCluster)
      throws Exception {
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.deafen(true);
      liveCluster.create(5);
      Eventually.that(
          "volumes are asked for",
          () -> liveCluster.names(PersistentVolumeClaim.class).size() == 5,
          liveCluster::status);
      delete(liveCluster);
      assertEquals(5, liveCluster.names(PersistentVolumeClaim.class).size());
      liveCluster.deafen(false);
      liveCluster.create(3);
      liveCluster.awaitDesiredState();
      assertEquals(List.of(0, 1, 2), liveCluster.nodes().ordinals());
    }
  }

  @Test
  void recordThatIsWrittenDuringTheLookIsNotTakenForLost(LiveCluster liveCluster) throws Exception {
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.deafen(true);
      KVCluster cluster = liveCluster.create(3);
      Eventually.that(
          "the set has seen that its pods run",
          () ->
              liveCluster.set() != null
                  && Integer.valueOf(3).equals(liveCluster.set().getStatus().getReadyReplicas()),
          liveCluster::status);
      var founder = new BootstrapRecordObject.Founder("4000000000000000000", "192.0.2.1:7080");
      var founders = new TreeMap<>(Map.of(0, founder, 1, founder, 2, founder));
      liveCluster.beforeAnswer(
          () ->
              liveCluster.client().resource(BootstrapRecordObject.of(cluster, founders)).create());
      liveCluster.deafen(false);
      liveCluster.awaitDesiredState();
      List<String> reasons = liveCluster.events().stream().map(Event::getReason).toList();
      assertFalse(reasons.contains("RecordLost"), reasons::toString);
    }
  }

  @Test
  void dataWithoutARecordIsNotMadeAnotherCluster(LiveCluster liveCluster) throws Exception {
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      delete(liveCluster);
      liveCluster.client().resource(liveCluster.record()).delete();
      liveCluster.create(3);
      liveCluster.await("Accepted", false);
      assertEquals("RecordLost", liveCluster.condition("Accepted").orElseThrow().getReason());
      assertNull(liveCluster.record());
    }
  }

  @Test
  void specThatTheDataContradictsIsNamedAndGetsNoHoldOfTheData(LiveCluster liveCluster)
      throws Exception {
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      String id = liveCluster.kv().get().getStatus().clusterId();
      delete(liveCluster);
      liveCluster.create(3, "storage: {size: 1Gi, retain: Delete}", "engine: lmdb", "shards: 8");
      liveCluster.await("Accepted", false);
      assertEquals("SpecDiffers", liveCluster.condition("Accepted").orElseThrow().getReason());
      assertEquals(List.of(), liveCluster.nodes().changes());
      assertEquals(List.of(), liveCluster.record().getMetadata().getOwnerReferences());
      assertTrue(
          liveCluster
              .objects(PersistentVolumeClaim.class)
              .allMatch(each -> each.getMetadata().getOwnerReferences().isEmpty()));
      delete(liveCluster);
      liveCluster.create(3, "storage: {size: 1Gi, retain: Delete}");
      liveCluster.awaitDesiredState();
      assertEquals(id, liveCluster.kv().get().getStatus().clusterId());
    }
  }

  @Test
  void unreachableNodesAreSaidToBeDownAndNothingIsTakenFromThem(LiveCluster liveCluster)
      throws Exception {
    liveCluster.create(4);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      var pod = liveCluster.client().pods().inNamespace(liveCluster.namespace()).withName("kv-3");
      String former = pod.get().getMetadata().getUid();
      pod.delete();
      Eventually.that(
          "another pod is there",
          () ->
              Optional.ofNullable(pod.get())
                  .filter(each -> !each.getMetadata().getUid().equals(former))
                  .isPresent(),
          liveCluster::status);
      liveCluster.awaitReconciliation();
      liveCluster.awaitDesiredState();
      assertEquals(4, liveCluster.nodes().ordinals().size());
      assertFalse(
          liveCluster
              .record()
              .getMetadata()
              .getAnnotations()
              .containsKey(ObjectNames.DRAINING_ANNOTATION));
      assertEquals(List.of(), liveCluster.nodes().changes());
    }
  }

  @Test
  void accountOfAnApplicationOfTheSameNameIsLeftAlone(LiveCluster liveCluster) throws Exception {
    ServiceAccount theirs =
        liveCluster
            .client()
            .resource(
                new ServiceAccountBuilder()
                    .withNewMetadata()
                    .withName(LiveCluster.NAME)
                    .withNamespace(liveCluster.namespace())
                    .endMetadata()
                    .build())
            .create();
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.await("Accepted", false);
      assertEquals("NameTaken", liveCluster.condition("Accepted").orElseThrow().getReason());
      assertEquals(
          theirs.getMetadata().getResourceVersion(),
          liveCluster.client().resource(theirs).get().getMetadata().getResourceVersion());
      assertEquals(List.of(), liveCluster.names(Pod.class));
      assertEquals(List.of(), liveCluster.names(RoleBinding.class));
      liveCluster.client().resource(theirs).delete();
      liveCluster.awaitDesiredState();
    }
  }

  @Test
  void evictionsAreKeptTrueWhilePaused(LiveCluster liveCluster) throws Exception {
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      liveCluster.await("DisruptionAllowed", true);
      liveCluster.patchSpec("{\"pause\":true}");
      liveCluster.await("Accepted", true);
      liveCluster.nodes().loseSight(true);
      liveCluster.await("DisruptionAllowed", false);
      assertEquals(0, unavailable(liveCluster));
      liveCluster.nodes().loseSight(false);
      liveCluster.await("DisruptionAllowed", true);
      assertEquals(1, unavailable(liveCluster));
    }
  }

  private static int unavailable(LiveCluster liveCluster) {
    return liveCluster
        .objects(PodDisruptionBudget.class)
        .findFirst()
        .orElseThrow()
        .getSpec()
        .getMaxUnavailable()
        .getIntVal();
  }

  @Test
  void podThatKubernetesRefusesToMakeIsToldWithTheReason(LiveCluster liveCluster) throws Exception {
    liveCluster
        .client()
        .resource(
            new ResourceQuotaBuilder()
                .withNewMetadata()
                .withName("two-pods")
                .withNamespace(liveCluster.namespace())
                .endMetadata()
                .withNewSpec()
                .addToHard("pods", new Quantity("2"))
                .endSpec()
                .build())
        .create();
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      Eventually.that(
          "the quota is named",
          () ->
              liveCluster
                  .condition("Degraded")
                  .filter(each -> each.getMessage().contains("exceeded quota: two-pods"))
                  .isPresent(),
          liveCluster::status);
    }
  }

  @Test
  void aFailedObservationSetsDegradedUntilItsCauseIsRemoved(LiveCluster liveCluster)
      throws Exception {
    liveCluster
        .client()
        .resource(
            new ConfigMapBuilder()
                .withNewMetadata()
                .withName(ObjectNames.record(LiveCluster.NAME))
                .withNamespace(liveCluster.namespace())
                .endMetadata()
                .addToData(ObjectNames.RECORD_KEY, "no json")
                .build())
        .create();
    liveCluster.create(3);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.await("Degraded", true);
      assertEquals("LookFailed", liveCluster.condition("Degraded").orElseThrow().getReason());
      liveCluster.client().resource(liveCluster.record()).delete();
      liveCluster.awaitDesiredState();
      liveCluster.await("Degraded", false);
    }
  }

  @Test
  void aRejectedIngressDoesNotBlockReadinessOrScaling(LiveCluster liveCluster) throws Exception {
    liveCluster.create(
        3, "storage: {size: 1Gi}", "ingress: {enabled: true, annotations: {no key: refused}}");
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.await("Ready", true);
      liveCluster.await("Accepted", false);
      var accepted = liveCluster.condition("Accepted").orElseThrow();
      assertEquals("ApplyRefused", accepted.getReason());
      assertTrue(accepted.getMessage().startsWith("Ingress kv is refused"), accepted::getMessage);
      assertTrue(accepted.getMessage().contains("no key"), accepted::getMessage);
      liveCluster.patchSpec("{\"replicas\":4}");
      liveCluster.await("Ready", true);
      liveCluster.patchSpec("{\"ingress\":{\"annotations\":null}}");
      liveCluster.awaitDesiredState();
      liveCluster.await("Accepted", true);
    }
  }

  /** Deletes the cluster and waits until its pods are gone. */
  private static void delete(LiveCluster liveCluster) {
    liveCluster.kv().delete();
    Eventually.that("the set goes", () -> liveCluster.set() == null, liveCluster::set);
    Eventually.that(
        "pods go",
        () -> liveCluster.names(Pod.class).isEmpty(),
        () -> liveCluster.names(Pod.class));
  }
}
