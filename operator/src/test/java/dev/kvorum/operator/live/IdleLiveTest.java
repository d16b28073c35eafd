package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

/** An operator with nothing to do. */
@ExtendWith(K3s.class)
@Isolated("a reconciliation that fails on a busy machine changes the status")
class IdleLiveTest {

  @Test
  void nothingIsWrittenWhenNothingHasChangedNotEvenByTheNextOperator(LiveCluster liveCluster)
      throws Exception {
    liveCluster.create(3, "storage: {size: 1Gi}", "ingress: {enabled: true}");
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      Eventually.that("Kubernetes has seen all of it", liveCluster::isSeen, liveCluster::versions);
      liveCluster.awaitReconciliation(); // so that it sees the latest status of pods and budget
    }
    var before = liveCluster.versions();
    int events = liveCluster.events().size();
    // A new operator doesn't know what was applied: it applies everything, and must change nothing.
    try (LiveOperator next = liveCluster.startOperator()) {
      liveCluster.awaitReconciliation();
    }
    assertEquals(before, liveCluster.versions(), () -> "now: " + liveCluster.status());
    assertEquals(List.of(), liveCluster.nodes().changes());
    assertTrue(
        liveCluster.events().size() <= events + 1,
        "one Event may say that the cluster matches its spec");
  }
}
