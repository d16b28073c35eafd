package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.model.ObjectNames;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Operators that are killed at any point, and their successors. */
@ExtendWith(K3s.class)
class InterruptedLiveTest {

  /** More changes than a new operator applies before its first step. */
  private static final int CHANGES_MAX = 40;

  @Test
  void scaleInGoesOnWhereAStoppedOperatorWas(LiveCluster liveCluster) throws Exception {
    beginScaleIn(liveCluster);
    assertEquals(
        "4",
        liveCluster.record().getMetadata().getAnnotations().get(ObjectNames.DRAINING_ANNOTATION));
    assertEquals(5, liveCluster.set().getSpec().getReplicas());
    liveCluster.nodes().holdReplicas(false);
    try (LiveOperator next = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
    }
    assertThreeAreLeft(liveCluster);
  }

  @Test
  void reversedScaleInIsUndoneByTheNextOperator(LiveCluster liveCluster) throws Exception {
    beginScaleIn(liveCluster);
    liveCluster.patchSpec("{\"replicas\":5}");
    try (LiveOperator next = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      assertEquals(5, liveCluster.nodes().ordinals().size());
      List<String> changes = liveCluster.nodes().changes();
      assertEquals(2, changes.size(), changes::toString);
      assertTrue(changes.getLast().endsWith("/undrain"), changes::toString);
    }
  }

  /**
   * Each operator can make one change more than the one before it, at the API server or at a node,
   * and then loses all connections. So operators die after the first change, the second, and so on,
   * at any point of the cluster's life.
   */
  @Test
  void operatorsThatDieAfterEveryChangeBringAClusterThroughItsLife(LiveCluster liveCluster)
      throws Exception {
    liveCluster.create(3);
    int changes = untilDone(liveCluster, 1, "{\"replicas\":3}");
    String id = liveCluster.kv().get().getStatus().clusterId();
    changes = untilDone(liveCluster, changes, "{\"replicas\":5}");
    assertEquals(List.of(0, 1, 2, 3, 4), liveCluster.nodes().ordinals());
    untilDone(liveCluster, Math.min(changes, 8), "{\"replicas\":3}");
    assertEquals(id, liveCluster.kv().get().getStatus().clusterId());
    assertThreeAreLeft(liveCluster);
  }

  /** Begins to scale from five nodes to three, and stops the operator in the middle of a drain. */
  private static void beginScaleIn(LiveCluster liveCluster) throws Exception {
    liveCluster.create(5);
    liveCluster.nodes().holdReplicas(true);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      liveCluster.patchSpec("{\"replicas\":3}");
      Eventually.that(
          "the highest node is being emptied",
          () -> liveCluster.nodes().changes().size() == 1,
          liveCluster::status);
    }
  }

  private static int untilDone(LiveCluster liveCluster, int first, String spec) throws Exception {
    liveCluster.patchSpec(spec);
    for (int changes = first; changes <= CHANGES_MAX; changes++) {
      try (LiveOperator operator = liveCluster.tendUntil(changes)) {
        Eventually.that(
            "it dies, or the cluster matches its spec",
            () -> operator.diesWithin(Duration.ofMillis(100)) || rests(liveCluster),
            liveCluster::status);
        if (!operator.diesWithin(Duration.ZERO)) {
          return changes;
        }
      }
    }
    throw new AssertionError("not done by operators that live for so many changes: " + CHANGES_MAX);
  }

  private static boolean rests(LiveCluster liveCluster) {
    var cluster = liveCluster.kv().get();
    var status = cluster.getStatus();
    return status != null
        && cluster.getMetadata().getGeneration().equals(status.observedGeneration())
        && liveCluster
            .condition("Ready")
            .filter(each -> each.getStatus().equals("True"))
            .isPresent()
        && status.operation().step().equals("AsWanted");
  }

  private static void assertThreeAreLeft(LiveCluster liveCluster) {
    assertEquals(List.of(0, 1, 2), liveCluster.nodes().ordinals());
    assertEquals(3, liveCluster.set().getSpec().getReplicas());
    List<String> changes = liveCluster.nodes().changes();
    assertEquals(
        2, changes.stream().filter(each -> each.startsWith("DELETE")).distinct().count(), "left");
    assertTrue(changes.stream().noneMatch(each -> each.endsWith("/undrain")), changes::toString);
  }
}
