package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Specs that can't be carried out are refused with the reason, or reported by a condition. */
@OnKubernetes
@Tag("specs")
class SpecsTest {

  private static final String ZONE = "topology.kubernetes.io/zone";

  @Test
  void anInvalidSpecIsRejectedAtApply(TestCluster cluster) {
    refused(
        cluster,
        "even replicationFactor",
        "replicationFactor must be odd",
        () -> cluster.apply("{'replicationFactor': 2}"));
    refused(
        cluster,
        "replicationFactor over replicas",
        "replicationFactor must not be over replicas",
        () -> cluster.apply("{'replicationFactor': 5}"));
    assertEquals(List.of(), cluster.pods());
  }

  @Test
  void anUnknownImageIsNamedByAConditionAndBadChangesAreRefused(TestCluster cluster) {
    String good = cluster.settings().nodeImage();
    cluster.apply("{'image': '" + RunSettings.NO_IMAGE + "'}");
    cluster.awaitCondition("Degraded", true, "(ErrImagePull|ImagePullBackOff).*no-such-image");
    cluster.figure("unknown image: %s", message(cluster, "Degraded"));
    cluster.change("{'image': '" + good + "'}");
    cluster.awaitSettled();
    forbiddenChangesAreRejectedAndNoPodRestarts(cluster);
  }

  private static void forbiddenChangesAreRejectedAndNoPodRestarts(TestCluster cluster) {
    List<String> before = cluster.identities();
    refused(
        cluster,
        "even replicationFactor",
        "replicationFactor must be odd",
        () -> cluster.change("{'replicationFactor': 4}"));
    refused(
        cluster,
        "fewer replicas than replicationFactor",
        "replicationFactor must not be over replicas",
        () -> cluster.change("{'replicas': 2}"));
    refused(
        cluster,
        "shrinking storage",
        "storage.size can't shrink",
        () -> cluster.change("{'storage': {'size': '128Mi'}}"));
    refused(
        cluster,
        "changed engine",
        "engine can't be changed",
        () -> cluster.change("{'engine': 'memory'}"));
    assertEquals(before, cluster.identities());
    cluster.awaitSettled();
  }

  @Test
  void moreNodesThanMachinesAreNamedByAConditionAndTheOthersServe(TestCluster cluster) {
    int machines = machines(cluster);
    String spread = "'topologySpread': {'required': true}";
    cluster.apply(
        "{'replicas': %d, 'replicationFactor': 1, 'shards': 4, %s}".formatted(machines, spread));
    cluster.awaitSettled();
    List<String> before = cluster.identities();
    var keys = new Keys(cluster);
    keys.write(10);
    cluster.change("{'replicas': " + (machines + 1) + "}");
    cluster.awaitCondition("Degraded", true, "Unschedulable");
    cluster.figure("more replicas than machines: %s", message(cluster, "Degraded"));
    assertTrue(cluster.identities().containsAll(before));
    keys.areThere(10);
    cluster.change("{'replicas': " + machines + "}");
    cluster.awaitSettled();
    assertEquals(before, cluster.identities());
  }

  @Test
  void leadersGoToThePreferredZoneWithoutARestart(TestCluster cluster) {
    cluster.apply("{'topologySpread': {'required': true}}");
    cluster.awaitSettled();
    List<String> before = cluster.identities();
    cluster.change("{'leaderZones': ['e2e-east']}");
    cluster.awaitCondition("Accepted", false, "spec.leaderZones");
    Pod pod = cluster.pods().getLast();
    String machine = pod.getSpec().getNodeName();
    String zone =
        cluster.client().nodes().withName(machine).get().getMetadata().getLabels().get(ZONE);
    try {
      cluster.kubectl("label", "node", machine, "--overwrite", ZONE + "=e2e-east");
      Duration taken =
          cluster.await(
              "all leaders are in the zone",
              now ->
                  now.getStatus().shards().stream()
                      .skip(1) // meta
                      .filter(shard -> !pod.getMetadata().getName().equals(shard.leader()))
                      .findFirst()
                      .map(String::valueOf));
      cluster.figure("all leaders are in spec.leaderZones after %d s", taken.toSeconds());
      String status = cluster.kv(0, "status");
      assertTrue(status.contains("should not lead: it is outside the preferred zones"), status);
      cluster.change("{'leaderZones': []}");
      cluster.awaitSettled();
    } finally {
      cluster.kubectl(
          "label", "node", machine, "--overwrite", zone == null ? ZONE + "-" : ZONE + "=" + zone);
    }
    assertEquals(before, cluster.identities());
  }

  /** The number of machines that accept any pod. */
  private static int machines(TestCluster cluster) {
    return (int)
        cluster.client().nodes().list().getItems().stream()
            .map(Node::getSpec)
            .filter(spec -> !Boolean.TRUE.equals(spec.getUnschedulable()))
            .filter(
                spec ->
                    spec.getTaints().stream()
                        .noneMatch(taint -> taint.getEffect().startsWith("No")))
            .count();
  }

  private static void refused(
      TestCluster cluster, String what, String message, Executable attempt) {
    var refusal = assertThrows(KubernetesClientException.class, attempt, what);
    String said = String.valueOf(refusal.getMessage());
    assertTrue(said.contains(message), () -> what + ": " + said);
    cluster.figure("%s: refused: %s", what, message);
  }

  private static String message(TestCluster cluster, String type) {
    return TestCluster.condition(cluster.now(), type).orElseThrow().getMessage();
  }
}
