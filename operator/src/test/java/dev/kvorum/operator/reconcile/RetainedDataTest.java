package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RetainedDataTest {

  private static final String NOW = "now";
  private static final String FORMER = "former";

  @Test
  void aClusterWaitsWhileAFormerClustersObjectsAwaitGarbageCollection() {
    assertEquals("VolumesTerminating", waits(Optional.empty(), record(FORMER), claim("")));
    assertEquals("VolumesTerminating", waits(Optional.empty(), record(""), claim(FORMER)));
    assertEquals("", waits(Optional.empty(), record(NOW), claim(NOW)));
  }

  @Test
  void dataThatWasKeptIsTakenUp() {
    assertEquals("", waits(Optional.empty(), record(""), claim("")));
  }

  @Test
  void nodesThatAreThereAreNotHeldUp() {
    Optional<StatefulSet> set = Optional.of(new StatefulSet());
    assertEquals("", waits(set, record(FORMER), claim(FORMER)));
  }

  private static String waits(
      Optional<StatefulSet> set, ConfigMap record, PersistentVolumeClaim claim) {
    KVCluster cluster = new KVCluster();
    cluster.setMetadata(new ObjectMetaBuilder().withName("kv").withUid(NOW).build());
    ObservedState observedState =
        new ObservedState(
            Optional.empty(),
            OptionalInt.empty(),
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty());
    Observation observation =
        new Observation(
            observedState,
            set,
            Optional.of(record),
            new TreeMap<>(),
            new TreeMap<>(Map.of(0, claim)),
            new TreeMap<>(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            Optional.of(List.of()));
    return RetainedData.of(cluster, observation).map(StepOutcome::reason).orElse("");
  }

  private static ConfigMap record(String owner) {
    return new ConfigMapBuilder().withMetadata(owned(owner)).build();
  }

  private static PersistentVolumeClaim claim(String owner) {
    return new PersistentVolumeClaimBuilder().withMetadata(owned(owner)).build();
  }

  /**
   * @param owner the owner's uid; empty: no owner
   */
  private static ObjectMeta owned(String owner) {
    return owner.isEmpty()
        ? new ObjectMeta()
        : new ObjectMetaBuilder()
            .addNewOwnerReference()
            .withKind("KVCluster")
            .withUid(owner)
            .endOwnerReference()
            .build();
  }
}
