package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.chart.Helm;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The end-to-end test that needs only a container engine. {@code .ci/k3s cluster} builds its images
 * and runs it.
 */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
class K3sClusterTest {

  private static final Path IMAGES = Path.of("target/k3s-images.tar");
  private static final int KEYS = 20;

  @Test
  void keysOutliveADeletedPod(@TempDir Path scratch) throws Exception {
    assertTrue(Files.exists(IMAGES), "there is no " + IMAGES + ": .ci/k3s cluster builds it");
    try (var machine = new K3sMachine()) {
      machine.load(IMAGES);
      if (Helm.isThere()) {
        machine.installChart(RunSettings.given().operatorImage(), scratch);
      } else {
        machine.applyManifests();
      }
      // The cluster needs no cleaning up: it goes with the machine.
      var cluster = new TestCluster(Installation.found(machine.client()), "k3s");
      cluster.figure("the operator is from %s", Helm.isThere() ? "the chart" : "the manifests");
      try {
        writeDeleteAndRead(cluster);
      } catch (Exception | AssertionError e) {
        System.out.println(new Diagnosis(cluster).text());
        throw e;
      }
    }
  }

  private static void writeDeleteAndRead(TestCluster cluster) throws IOException {
    cluster.installation().awaitOperator();
    cluster.apply("{}");
    cluster.awaitSettled();
    Pod first = cluster.pods().getFirst();
    Keys keys;
    try (LocalPortForward port = forward(cluster, first)) {
      keys = new Keys(cluster, address(port));
      keys.write(KEYS);
      keys.areThere(KEYS);
    }
    cluster.client().resource(first).delete();
    Pod successor = awaitSuccessor(cluster, first);
    cluster.awaitSettled();
    try (LocalPortForward port = forward(cluster, successor)) {
      keys.at(address(port)).areThere(KEYS);
    }
    cluster.figure("a pod deleted: its successor answers with %d of %d keys", KEYS, KEYS);
  }

  private static Pod awaitSuccessor(TestCluster cluster, Pod deleted) {
    return Await.found(
        "another pod of the same name is ready",
        () ->
            cluster.pods().stream()
                .filter(pod -> pod.getMetadata().getName().equals(deleted.getMetadata().getName()))
                .filter(pod -> !pod.getMetadata().getUid().equals(deleted.getMetadata().getUid()))
                .filter(Readiness::isPodReady)
                .findAny());
  }

  private static LocalPortForward forward(TestCluster cluster, Pod pod) {
    return cluster
        .client()
        .pods()
        .resource(pod)
        .portForward(ObjectNames.CLIENT_PORT, InetAddress.ofLiteral("127.0.0.1"), 0);
  }

  private static URI address(LocalPortForward port) {
    return URI.create("http://127.0.0.1:" + port.getLocalPort());
  }
}
