package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.kvorum.operator.api.OperatorVersion;
import dev.kvorum.operator.chart.ReleasedFiles;
import dev.kvorum.operator.plan.OlderCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator meets a cluster that the operator and the nodes of an older release have made. */
@OnKubernetes
@Tag("roll")
class OlderClusterUpgradeTest {

  private static final int KEYS = 200;

  @TempDir Path scratch;
  private TestCluster cluster;
  private Keys keys;
  private boolean hasReplacedOperator;

  @AfterEach
  void restoreOperator() throws Exception {
    if (hasReplacedOperator) {
      Release.upgrade(Release.CHART, cluster.settings().operatorImage(), List.of());
    }
  }

  @Test
  void noPodRestartsUntilTheUserAsksAndThenEachOnce(TestCluster given) throws Exception {
    begin(given);
    List<String> pods = cluster.identities();
    long generation = cluster.statefulSet().getMetadata().getGeneration();
    request();
    upgradeOperator();
    cluster.awaitCondition("Accepted", false, "refused, since spec.image is of release");

    cluster.kubectl("annotate", "kv", TestCluster.NAME, OlderCluster.REQUEST_ANNOTATION + "-");
    cluster.change(
        "{'image': '%s', 'config': {'dead-after': '1h'}}"
            .formatted(cluster.settings().nodeImage()));
    cluster.awaitCondition(
        "Accepted", false, "changes nothing. Either roll through each release.*kubectl annotate");
    keys.areThere(KEYS);
    assertEquals(pods, cluster.identities());
    assertEquals(generation, cluster.statefulSet().getMetadata().getGeneration());
    cluster.figure(
        "the new operator has restarted 0 of 3 older pods (must be 0), and names both ways");

    request();
    cluster.await(
        "all pods are to stop",
        _ ->
            Optional.of(cluster.statefulSet().getSpec().getReplicas())
                .filter(nodes -> nodes > 0)
                .map(String::valueOf));
    cluster
        .installation()
        .operators()
        .forEach(pod -> cluster.client().resource(pod).withGracePeriod(0).delete());
    cluster.awaitSettled();
    assertEquals(
        generation + 2,
        cluster.statefulSet().getMetadata().getGeneration(),
        "one stop and one start");
    assertUpgraded();
    cluster.figure(
        "on request, with the operator killed: one stop, the floor, and all %d keys", KEYS);
  }

  @Test
  void aClusterThatLacksAMemberGoesOnWithUpgradeWithout(TestCluster given) throws Exception {
    begin(given);
    upgradeOperator();
    cluster.awaitCondition("Accepted", false, "Either roll through each release");
    // With a finalizer the pod terminates and isn't replaced, as on a lost machine.
    finalizers("[\"kvorum.test/lost\"]");
    try {
      cluster.change("{'image': '%s'}".formatted(cluster.settings().nodeImage()));
      request();
      cluster.awaitCondition(
          "Progressing",
          true,
          "upgrade-without; kv-0 is not ready: .*kv-1 is not ready: .*kv-2 is being stopped");
      cluster.change("{'config': {'upgrade-without': '2'}}");
      cluster.awaitCondition("Ready", false, "2 of 3 nodes serve");
      keys.areThere(KEYS);
    } finally {
      finalizers("[]");
    }
    cluster.awaitSettled();
    assertUpgraded();
    cluster.figure(
        "with upgrade-without: all %d keys, and the missing member has joined later", KEYS);
  }

  private void begin(TestCluster given) throws Exception {
    cluster = given;
    String image = cluster.settings().olderNodeImage();
    cluster.installation().ownOrSkip();
    assumeFalse(image.isEmpty(), "E2E_KVNODE_IMAGE_OLDER names no image");
    Path chart = ReleasedFiles.BELOW_FLOOR.extract(scratch).resolve("helm/kvorum");
    hasReplacedOperator = true;
    Release.upgrade(chart, image.replace("/kvnode:", "/operator:"), List.of("operator.replicas=1"));
    awaitOneOperator();
    cluster.applyAnew("{'image': '%s'}".formatted(image));
    cluster.awaitSettled();
    keys = new Keys(cluster);
    keys.write(KEYS);
  }

  private void upgradeOperator() throws Exception {
    Release.upgrade(
        Release.CHART, cluster.settings().operatorImage(), List.of("operator.replicas=1"));
    awaitOneOperator();
  }

  private void awaitOneOperator() {
    Await.found(
        "the former operator has ended",
        () -> Optional.of(cluster.installation().operators()).filter(pods -> pods.size() == 1));
  }

  private void finalizers(String json) {
    cluster.kubectl(
        "patch",
        "pod",
        "kv-2",
        "--type=merge",
        "--patch={\"metadata\":{\"finalizers\":%s}}".formatted(json));
  }

  private void request() {
    cluster.kubectl(
        "annotate",
        "kv",
        TestCluster.NAME,
        OlderCluster.REQUEST_ANNOTATION + "=" + OperatorVersion.NUMBER);
  }

  private void assertUpgraded() throws Exception {
    for (Pod pod : cluster.pods()) {
      assertEquals(
          cluster.settings().nodeImage(), pod.getSpec().getContainers().getFirst().getImage());
    }
    assertTrue(cluster.now().getStatus().version().matches(OperatorVersion.NUMBER + "[^,]*"));
    String upgrade = cluster.kv(0, "upgrade", "--json");
    assertEquals(
        OperatorVersion.OLDEST_LEVEL,
        Serialization.jsonMapper().readTree(upgrade).path("level").asInt());
    keys.areThere(KEYS);
  }
}
