package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.chart.ReleasedFiles;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A cluster of the last release, whose CRD and operator are then upgraded to the current ones. */
@ExtendWith(K3s.class)
@Isolated("other clusters would go by the CRD of the last release")
class ReleasedLiveTest {

  private static final String CRD = "../manifests/00-crd.yaml";
  private static final String RELEASED_IMAGE = "docker.io/kvorum/kvnode:0.7.0";

  /** Restores the CRD, since other tests use the same API server. */
  @AfterEach
  void takeCrdBack(K3s.Server server) throws IOException {
    apply(server, CRD);
  }

  @Test
  void itsPodsAndItsImageStay(LiveCluster liveCluster, K3s.Server server, @TempDir Path scratch)
      throws Exception {
    apply(server, ReleasedFiles.LAST.extract(scratch).resolve("manifests/00-crd.yaml").toString());
    awaitDefault(liveCluster, RELEASED_IMAGE);
    liveCluster.client().resource(applied(liveCluster, LiveCluster.NAME)).create();
    // The current operator also works with the CRD of the last release.
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
    }
    List<String> pods = pods(liveCluster);
    assertTrue(pods.getFirst().endsWith(" " + RELEASED_IMAGE), pods::toString);

    apply(server, CRD);
    awaitDefault(liveCluster, KVClusterSpec.DEFAULT_IMAGE);
    try (LiveOperator operator = liveCluster.startOperator()) {
      liveCluster.awaitDesiredState();
      liveCluster.awaitReconciliation();
      // Like kubectl apply with a file without an image.
      liveCluster.patchSpec("{\"replicas\":3,\"storage\":{\"size\":\"1Gi\"}}");
      liveCluster.awaitDesiredState();
      assertEquals(RELEASED_IMAGE, liveCluster.spec().image());
      assertEquals(pods, pods(liveCluster));

      liveCluster.patchSpec("{\"replicas\":4}");
      liveCluster.awaitDesiredState();
      assertTrue(
          pods(liveCluster).getLast().endsWith(" " + RELEASED_IMAGE),
          () -> pods(liveCluster).toString());
    }
  }

  private static void apply(K3s.Server server, String crd) throws IOException {
    try (InputStream yaml = new FileInputStream(crd)) {
      server
          .client()
          .resourceList(server.client().load(yaml).items())
          .forceConflicts()
          .serverSideApply();
    }
  }

  /** Waits until the API server uses the new CRD, which takes a moment. */
  private static void awaitDefault(LiveCluster liveCluster, String image) {
    GenericKubernetesResource asked = applied(liveCluster, "asked");
    Eventually.that(
        "the default image is " + image,
        () -> {
          var made = liveCluster.client().resource(asked).dryRun().create();
          return Serialization.jsonMapper()
              .valueToTree(made.get("spec"))
              .path("image")
              .asText()
              .equals(image);
        },
        () -> image);
  }

  /** The resource as in a file without an image. */
  private static GenericKubernetesResource applied(LiveCluster liveCluster, String name) {
    return Serialization.unmarshal(
        """
        apiVersion: kvorum.dev/v1alpha1
        kind: KVCluster
        metadata: {name: %s, namespace: %s}
        spec:
          storage: {size: 1Gi}
          pod: {nodeSelector: {%s: "true"}}
        """
            .formatted(name, liveCluster.namespace(), FakeKubelet.NOWHERE),
        GenericKubernetesResource.class);
  }

  private static List<String> pods(LiveCluster liveCluster) {
    return liveCluster
        .objects(Pod.class)
        .map(
            pod ->
                pod.getMetadata().getName()
                    + " "
                    + pod.getMetadata().getUid()
                    + " "
                    + pod.getSpec().getContainers().getFirst().getImage())
        .sorted()
        .toList();
  }
}
