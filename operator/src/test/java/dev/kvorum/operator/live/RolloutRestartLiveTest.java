package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code kubectl rollout restart} restarts each node once, with its permit. */
@ExtendWith(K3s.class)
class RolloutRestartLiveTest {

  private static final String RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

  @Test
  void eachUseRestartsEachNodeOnce(LiveCluster cluster) throws Exception {
    cluster.create(3);
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();

      restartAndAwait(cluster, "2026-01-02T00:00:00Z");
      restartAndAwait(cluster, "2026-01-01T00:00:00Z"); // from a machine whose clock is behind
    }
    assertNextOperatorRestartsNone(cluster);
    assertEquals(6, permits(cluster));
  }

  @Test
  void theSameAnnotationInTheSpecDoesNotTakeItBack(LiveCluster cluster) throws Exception {
    cluster.create(3);
    cluster.patchSpec("{\"pod\":{\"annotations\":{\"" + RESTARTED_AT + "\":\"spec\"}}}");
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      restartAndAwait(cluster, "2026-01-01T00:00:00Z");
    }
    assertNextOperatorRestartsNone(cluster);
    assertEquals(3, permits(cluster));
  }

  private static void assertNextOperatorRestartsNone(LiveCluster cluster) throws IOException {
    Set<String> pods = pods(cluster);
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitReconciliation();
      cluster.awaitDesiredState();
    }
    assertEquals(pods, pods(cluster));
  }

  private static void restartAndAwait(LiveCluster cluster, String time) {
    Set<String> before = pods(cluster);
    restart(cluster, time);
    Eventually.that(
        "all pods are new",
        () -> {
          Set<String> now = pods(cluster);
          return now.size() == 3 && Collections.disjoint(before, now);
        },
        cluster::status);
    cluster.awaitDesiredState();
  }

  /** The patch of kubectl. */
  private static void restart(LiveCluster cluster, String time) {
    patch(
        cluster,
        "{'spec':{'template':{'metadata':{'annotations':{'%s':'%s'}}}}}"
            .formatted(RESTARTED_AT, time));
  }

  private static void patch(LiveCluster cluster, String json) {
    cluster
        .client()
        .resource(cluster.set())
        .patch(PatchContext.of(PatchType.JSON_MERGE), json.replace('\'', '"'));
  }

  private static long permits(LiveCluster cluster) {
    return cluster.nodes().changes().stream().filter(change -> change.endsWith("/permit")).count();
  }

  private static Set<String> pods(LiveCluster cluster) {
    return cluster
        .objects(Pod.class)
        .map(pod -> pod.getMetadata().getUid())
        .collect(Collectors.toSet());
  }
}
