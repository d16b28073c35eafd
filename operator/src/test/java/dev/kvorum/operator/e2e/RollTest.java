package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rolling updates to another image, another configuration, and an image that doesn't exist. */
@OnKubernetes
@Tag("roll")
class RollTest {

  private static final int KEYS = 20;

  @Test
  void anotherImageIsUnseenByClientsThoughTheOperatorLosesItsLeader(TestCluster cluster) {
    List<String> images =
        List.of(cluster.settings().otherNodeImage(), cluster.settings().nodeImage());
    underLoad(
        cluster,
        "another image, the leading operator killed",
        round -> rollWithoutLeader(cluster, images.get(round % 2)));
  }

  @Test
  void anotherConfigurationIsUnseenByClients(TestCluster cluster) {
    underLoad(
        cluster,
        "another configuration",
        round -> roll(cluster, "{'config': {'request-timeout': '%ds'}}".formatted(6 + round)));
  }

  @Test
  void theLastReleaseIsUpgradedUnseenByClients(TestCluster cluster) {
    String released = cluster.settings().releasedNodeImage();
    assumeFalse(released.isEmpty(), "E2E_KVNODE_IMAGE_RELEASED names no image");
    String current = cluster.settings().nodeImage();
    cluster.applyAnew("{'image': '%s'}".formatted(released));
    cluster.awaitSettled();
    var keys = new Keys(cluster);
    keys.write(KEYS);

    try (Clients clients = Clients.begin(cluster, Clients.MANY, cluster.settings().perSecond())) {
      for (String image : List.of(current, released, current)) {
        cluster.figure(
            "to %s in %d s", image, roll(cluster, "{'image': '%s'}".formatted(image)).toSeconds());
      }
      String open = cluster.kv(0, "upgrade");
      assertTrue(open.contains("'kv upgrade finish' does it now"), open);
      cluster.kv(0, "upgrade", "finish");
      String finished = cluster.kv(0, "upgrade");
      assertTrue(finished.contains("The upgrade is finished"), finished);
      cluster.kv(0, "put", "--ttl=1h", "session", "uses the new formats");
      clients.judge().nothingFailed("upgraded, back, and upgraded for good");
    }
    keys.areThere(KEYS);
  }

  private static void underLoad(TestCluster cluster, String what, IntFunction<Duration> roll) {
    cluster.apply("{}");
    cluster.awaitSettled();
    try (Clients clients = Clients.begin(cluster, Clients.MANY, cluster.settings().perSecond())) {
      for (int round = 0; round < cluster.settings().rounds(); round++) {
        cluster.figure("%s in %d s", what, roll.apply(round).toSeconds());
      }
      clients.judge().nothingFailed(what);
    }
  }

  @Test
  void anImageThatIsNotThereStopsAtTheFirstNode(TestCluster cluster) {
    cluster.apply("{}");
    cluster.awaitSettled();
    List<String> before = cluster.identities();
    String good = cluster.settings().nodeImage();
    try (Clients clients = Clients.begin(cluster, Clients.MANY, cluster.settings().perSecond())) {
      cluster.change("{'image': '" + RunSettings.NO_IMAGE + "'}");
      cluster.awaitCondition("Degraded", true, "(ErrImagePull|ImagePullBackOff)");
      List<String> moved = new ArrayList<>(cluster.identities());
      moved.removeAll(before);
      assertEquals(1, moved.size(), () -> "pods of the bad image: " + moved);
      cluster.change("{'image': '" + good + "'}");
      cluster.awaitSettled();
      clients.judge().nothingFailed("an image that isn't there, and back");
    }
    List<String> kept = new ArrayList<>(cluster.identities());
    kept.retainAll(before);
    assertEquals(2, kept.size(), () -> "pods that nothing was to happen to: " + kept);
    cluster.figure("an image that isn't there: %d of 3 pods moved (must be 1)", 3 - kept.size());
  }

  /** Deletes the leading operator as soon as the first pod was replaced. */
  private static Duration rollWithoutLeader(TestCluster cluster, String image) {
    long begun = System.nanoTime();
    List<String> before = cluster.identities();
    cluster.change("{'image': '" + image + "'}");
    cluster.await(
        "a first pod is another one",
        _ ->
            cluster.identities().stream().allMatch(before::contains)
                ? Optional.of("none yet")
                : Optional.empty());
    killLeadingOperator(cluster);
    cluster.awaitSettled();
    Duration taken = Duration.ofNanos(System.nanoTime() - begun);
    cluster.installation().awaitOperator();
    assertAllMoved(before, cluster);
    for (Pod pod : cluster.pods()) {
      assertEquals(image, pod.getSpec().getContainers().getFirst().getImage());
    }
    return taken;
  }

  private static void killLeadingOperator(TestCluster cluster) {
    Pod leading = Await.found("an operator leads", cluster.installation()::leadingOperator);
    cluster.client().resource(leading).withGracePeriod(0).delete();
  }

  private static Duration roll(TestCluster cluster, String spec) {
    List<String> before = cluster.identities();
    cluster.change(spec);
    Duration taken = cluster.awaitSettled();
    assertAllMoved(before, cluster);
    return taken;
  }

  private static void assertAllMoved(List<String> before, TestCluster cluster) {
    List<String> stayed = new ArrayList<>(cluster.identities());
    stayed.retainAll(before);
    assertEquals(List.of(), stayed);
    assertEquals(3, cluster.pods().size());
  }
}
