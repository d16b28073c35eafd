package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.plan.ObservedState.Shortfall;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Volumes whose claims request 2Gi. */
class VolumeExpansionTest {

  @Test
  void volumeThatIsAsLargeAsAskedForOrLargerHasGrown() {
    assertEquals(Optional.empty(), lacking("capacity: {storage: 2Gi}"));
    assertEquals(Optional.empty(), lacking("capacity: {storage: 2048Mi}"));
    assertEquals(Optional.empty(), lacking("capacity: {storage: 3G}"));
  }

  @Test
  void volumeWhoseSizeNobodyTellsIsNotDoubted() {
    assertEquals(Optional.empty(), lacking("phase: Pending"));
  }

  @Test
  void anUndersizedVolumeIsReportedWithItsResizeConditions() {
    assertEquals(
        Optional.of(
            new Shortfall(
                1L << 30,
                "1Gi",
                Optional.of("Resizing; FileSystemResizePending: restart the pod"))),
        lacking(
            "{capacity: {storage: 1Gi}, conditions: [{type: Resizing, status: 'True'},"
                + " {type: FileSystemResizePending, status: 'True', message: restart the pod},"
                + " {type: ControllerResizeError, status: 'False', message: before}]}"));
    assertEquals(
        Optional.of(new Shortfall(1L << 30, "1Gi", Optional.empty())),
        lacking("capacity: {storage: 1Gi}"));
  }

  /** New nodes start with 2Gi, like the first ones. */
  @Test
  void sizeMayGoBackToTheSmallestVolumeButNotBelowTheClaimTemplate() {
    assertEquals("10Gi", least("10Gi", "100Gi", "10Gi"));
    assertEquals("100Gi", least("100Gi", "100Gi", "100Gi"));
    assertEquals("2Gi", least("1Gi", "4Gi", "4Gi"));
    assertEquals("none", least());
  }

  /** The spec wants three nodes; a fourth volume is left from before. */
  private static String least(String... capacities) {
    var claims = new TreeMap<Integer, PersistentVolumeClaim>();
    for (String capacity : capacities) {
      claims.put(claims.size(), claim("capacity: {storage: " + capacity + "}"));
    }
    claims.put(3, claim("capacity: {storage: 1Gi}"));
    StatefulSet set =
        new StatefulSetBuilder()
            .withNewSpec()
            .withVolumeClaimTemplates(claim("phase: Pending"))
            .endSpec()
            .build();
    Observation observation =
        new Observation(
            null,
            Optional.of(set),
            Optional.empty(),
            new TreeMap<>(),
            claims,
            new TreeMap<>(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            Optional.of(List.of()));
    return VolumeExpansion.minStorageSize(observation, 3).map(Quantity::toString).orElse("none");
  }

  private static Optional<Shortfall> lacking(String status) {
    return VolumeExpansion.shortfall(claim(status));
  }

  private static PersistentVolumeClaim claim(String status) {
    return Serialization.unmarshal(
        "spec: {resources: {requests: {storage: 2Gi}}}\nstatus:\n  " + status,
        PersistentVolumeClaim.class);
  }
}
